package dev.mainstay.controller.acme;

import dev.mainstay.controller.api.ApiException;
import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.http.NodeClient;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * Mutable: the objects of the agent in the namespace of the ingress. Methods throw {@link
 * ApiException}.
 */
final class AcmeStore {
  private static final String CORE = "/api/v1/namespaces/traefik/";
  private static final String SLICES =
      "/apis/discovery.k8s.io/v1/namespaces/traefik/endpointslices";
  private static final String SERVICE = "acme";
  private static final String ACCOUNT = "acme-account";
  private static final String SERVER = "mainstay.dev/acme-server";

  private final NodeClient api;
  private String stateVersion = "";

  AcmeStore(NodeClient api) {
    this.api = api;
  }

  Optional<AcmeSettings> settings() {
    return api.find(CORE + "configmaps/acme")
        .map(found -> Json.read(found.at("/data/settings").asString(""), AcmeSettings.class));
  }

  AcmeState state() {
    Optional<JsonNode> found = api.find(AcmeState.PATH);
    stateVersion = found.map(AcmeStore::version).orElse("");
    return found.map(AcmeState::of).orElse(AcmeState.NONE);
  }

  /** Fails with a conflict if another master has written the state since this one has read it. */
  void write(AcmeState state) {
    stateVersion =
        version(
            write(
                CORE + "configmaps",
                "acme-state",
                stateVersion,
                Map.of(),
                Map.of("data", Map.of(AcmeState.KEY, Json.write(state))),
                ""));
  }

  Optional<StoredCertificate> certificate(String domain) {
    return api.find(CORE + "secrets/" + secretOf(domain))
        .flatMap(secret ->
            IssuedCertificate.of(data(secret, "tls.crt"))
                .map(certificate ->
                    new StoredCertificate(
                        certificate,
                        secret.at("/metadata/annotations").path(SERVER).asString(""))));
  }

  void writeCertificate(String domain, String server, byte[] chain, byte[] key) {
    writeCertificate(domain, server, chain, key, "");
  }

  /** A certificate that cannot be stored would still count towards the rate limit. */
  void checkCertificateIsWritable(String domain) {
    writeCertificate(domain, "", new byte[0], new byte[0], "?dryRun=All");
  }

  private void writeCertificate(
      String domain, String server, byte[] chain, byte[] key, String query) {
    writeSecret(
        secretOf(domain),
        "kubernetes.io/tls",
        Map.of(SERVER, server),
        Map.of("tls.crt", chain, "tls.key", key),
        query);
  }

  /** The chart's Ingress and Gateway refer to this name. */
  private static String secretOf(String domain) {
    return "tls-" + domain;
  }

  Optional<byte[]> accountKey() {
    return api.find(CORE + "secrets/" + ACCOUNT)
        .map(secret -> data(secret, "key"))
        .filter(key -> key.length > 0);
  }

  void writeAccountKey(byte[] key) {
    writeSecret(ACCOUNT, "Opaque", Map.of(), Map.of("key", key), "");
  }

  /** Makes every Traefik forward the challenges to {@code address}. */
  void routeChallenges(InetSocketAddress address) {
    stopChallenges();
    Map<String, String> labels =
        Map.of(
            "kubernetes.io/service-name",
            SERVICE,
            "endpointslice.kubernetes.io/managed-by",
            "mainstay.dev");
    Map<String, ?> endpoint =
        Map.of(
            "addresses",
            List.of(address.getAddress().getHostAddress()),
            "conditions",
            Map.of("ready", true, "serving", true));
    Map<String, Object> slice = new HashMap<>();
    slice.put("metadata", Map.of("name", SERVICE, "labels", labels));
    slice.put("addressType", address.getAddress() instanceof Inet6Address ? "IPv6" : "IPv4");
    slice.put("endpoints", List.of(endpoint));
    slice.put("ports", List.of(Map.of("name", "http", "port", address.getPort())));
    api.send("POST", SLICES, slice);
  }

  /** A stranger who later gets the address of this master must not be able to answer challenges. */
  void stopChallenges() {
    if (api.find(SLICES + "/" + SERVICE).isPresent()) {
      api.send("DELETE", SLICES + "/" + SERVICE, Map.of());
    }
  }

  private void writeSecret(
      String name,
      String type,
      Map<String, String> annotations,
      Map<String, byte[]> data,
      String query) {
    ApiException.retryConflicts(() ->
        write(
            CORE + "secrets",
            name,
            api.find(CORE + "secrets/" + name).map(AcmeStore::version).orElse(""),
            annotations,
            Map.of("type", type, "data", data),
            query));
  }

  private JsonNode write(
      String collection,
      String name,
      String version,
      Map<String, String> annotations,
      Map<String, ?> fields,
      String query) {
    Map<String, Object> object = new HashMap<>(fields);
    object.put(
        "metadata", Map.of("name", name, "resourceVersion", version, "annotations", annotations));
    return version.isEmpty()
        ? api.send("POST", collection + query, object)
        : api.send("PUT", collection + "/" + name + query, object);
  }

  private static String version(JsonNode object) {
    return object.at("/metadata/resourceVersion").asString("");
  }

  private static byte[] data(JsonNode secret, String key) {
    return Base64.getDecoder().decode(secret.path("data").path(key).asString(""));
  }
}
