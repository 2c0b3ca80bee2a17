package dev.mainstay.cluster.access;

import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Secret;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.ObjectMapper;

/**
 * Issues a short-lived client certificate for a user. Kubernetes cannot revoke certificates, so
 * only their expiry limits them. The key is generated on the control machine and stays there. The
 * signing request goes to the cluster's signer through the first master whose API accepts it.
 */
public record SignUser(Hosts hosts, SecureRandom random) {
  /**
   * Kubernetes' own least (https://kubernetes.io/docs/reference/kubernetes-api, expirationSeconds).
   */
  public static final Duration SHORTEST = Duration.ofMinutes(10);

  /** What the controller-manager signs for at the most, unless it is told otherwise. */
  public static final Duration LONGEST = Duration.ofDays(365);

  private static final Duration DEADLINE = Duration.ofMinutes(2);

  /**
   * The user and the validity of a certificate. A validity that the cluster does not support is a
   * usage error.
   */
  public record Wish(UserIdentity person, Duration validity) {
    public Wish {
      if (validity.compareTo(SHORTEST) < 0) {
        throw new Failure.Usage(
            AccessError.VALIDITY_OUT_OF_RANGE,
            "--for %s is too short: the minimum that Kubernetes allows is 10m"
                .formatted(GoDuration.text(validity)),
            "Pass a longer duration, for example `--for 8h`.");
      }
      if (validity.compareTo(LONGEST) > 0) {
        throw new Failure.Usage(
            AccessError.VALIDITY_OUT_OF_RANGE,
            "--for %s is too long: the maximum that the cluster allows is one year (365d)"
                .formatted(GoDuration.text(validity)),
            "A certificate cannot be revoked. Choose a short duration, and issue a new certificate"
                + " when it expires.");
      }
    }
  }

  /**
   * The person's credentials. The certificate may end sooner than wished: it says itself when.
   *
   * @throws Failure.Unreachable if no master can be reached
   * @throws Failure.Failed if none that can be reached signed
   */
  public Credentials sign(ClusterSpec spec, Wish wish) throws InterruptedException {
    ClientKey key = ClientKey.generate(random);
    String request = key.request(wish.person());
    List<Failure> failures = new ArrayList<>();
    for (NodeSpec master : spec.masters()) {
      try {
        return credentials(master, wish.person(), key, ask(master, request, wish));
      } catch (Failure failure) {
        failures.add(failure);
      }
    }
    throw RemoteScripts.noMaster(
        AccessError.SIGNING_FAILED,
        "the certificate could not be signed through any master",
        failures);
  }

  private String ask(NodeSpec master, String request, Wish wish) throws InterruptedException {
    // its own at each master: what one that died began may still be there
    String name = "mainstay-" + HexFormat.of().toHexDigits(random.nextLong());
    return new RemoteScripts(hosts)
        .feed(
            master,
            "signing a certificate for " + wish.person().user(),
            "access/sign-user",
            Secret.of(manifest(name, request, wish)),
            List.of(name),
            DEADLINE);
  }

  private static String manifest(String name, String request, Wish wish) {
    Map<String, Object> spec = new LinkedHashMap<>();
    spec.put("request", Credentials.base64(request));
    spec.put("signerName", "kubernetes.io/kube-apiserver-client");
    spec.put("expirationSeconds", wish.validity().toSeconds());
    spec.put("usages", List.of("digital signature", "client auth"));
    Map<String, Object> manifest = new LinkedHashMap<>();
    manifest.put("apiVersion", "certificates.k8s.io/v1");
    manifest.put("kind", "CertificateSigningRequest");
    manifest.put("metadata", Map.of("name", name));
    manifest.put("spec", spec);
    return new ObjectMapper().writeValueAsString(manifest);
  }

  private static Credentials credentials(
      NodeSpec master, UserIdentity person, ClientKey key, String answer) {
    String certificate = line(master, answer, "certificate");
    if (!key.isCertified(Base64.getDecoder().decode(certificate), person)) {
      throw new Failure.Failed(
          AccessError.SIGNER_RESPONSE_INVALID,
          "%s (%s) returned a certificate that does not match the requested key or user name"
              .formatted(master.name(), master.address()),
          "Check whether a custom signer issues client certificates in this cluster.");
    }
    return new Credentials(
        Optional.of(person),
        master.name(),
        line(master, answer, "authority"),
        certificate,
        Secret.of(
            Credentials.base64(new String(key.secret().reveal(), StandardCharsets.US_ASCII))));
  }

  private static String line(NodeSpec master, String answer, String word) {
    return answer
        .lines()
        .filter(line -> line.startsWith(word + " "))
        .map(line -> line.substring(word.length() + 1))
        .findFirst()
        .orElseThrow(() ->
            new Failure.Failed(
                AccessError.SIGNER_RESPONSE_INVALID,
                "%s (%s) returned a response without the %s"
                    .formatted(
                        master.name(),
                        master.address(),
                        word.equals("authority") ? "CA certificate" : word),
                "Run the same command again."));
  }
}
