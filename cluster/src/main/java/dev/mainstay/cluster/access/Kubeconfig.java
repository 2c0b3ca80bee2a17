package dev.mainstay.cluster.access;

import dev.mainstay.cluster.api.OrderedMap;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.EndpointSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.yaml.KubernetesYaml;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A kubeconfig as a tree. It contains a private key and must be kept secret. Each entry is marked
 * as Mainstay's with an extension, because kubectl preserves extensions but not comments when it
 * rewrites a file.
 */
public record Kubeconfig(Map<String, Object> document) {
  /** The name of the extension that marks an entry as ours. */
  static final String MARK = "mainstay.dev";

  /**
   * For use outside the cluster: one context a master, at the master's address but checked against
   * the endpoint's name, so that it needs no hosts entry; and one for the endpoint's name, for
   * machines that know it. Each address of {@code EndpointSpec} has a context. The current context
   * is the first of these that exists, or else that of the master the credentials are from.
   *
   * <p>Names carry the person's, so that several people's can be in one file; those of clusters do
   * not, for they are the same to all.
   */
  static Kubeconfig overMasters(ClusterSpec spec, Credentials credentials) {
    Map<String, Object> mark = mark(spec, credentials);
    String user =
        credentials
            .person()
            .map(person -> person.user() + "@" + spec.name())
            .orElse(spec.name() + "-admin");
    List<Object> clusters = new ArrayList<>();
    List<Object> contexts = new ArrayList<>();
    Map<String, EndpointSpec.HostAndPort> shared = sharedAddresses(spec);
    shared.forEach((name, address) -> {
      clusters.add(named(name, "cluster", server(address.toString(), credentials), mark));
      contexts.add(context(contextName(credentials.person(), name), name, user, mark));
    });
    for (NodeSpec master : spec.masters()) {
      String name = spec.name() + "-" + master.name();
      Map<String, Object> cluster = new LinkedHashMap<>();
      cluster.put("server", "https://" + master.address().withPort(6443));
      cluster.put("tls-server-name", spec.domain().endpointName());
      cluster.put("certificate-authority-data", credentials.authority());
      clusters.add(named(name, "cluster", cluster, mark));
      contexts.add(context(contextName(credentials.person(), name), name, user, mark));
    }

    String name = spec.name().value();
    clusters.add(named(name, "cluster", server(spec.endpoint(), credentials), mark));
    contexts.add(context(contextName(credentials.person(), name), name, user, mark));
    return of(
        clusters,
        named(user, "user", entry(credentials), mark),
        contexts,
        contextName(
            credentials.person(),
            shared.keySet().stream().findFirst().orElse(spec.name() + "-" + credentials.from())));
  }

  /** The addresses that survive the loss of a master, by the name of their cluster entry. */
  private static Map<String, EndpointSpec.HostAndPort> sharedAddresses(ClusterSpec spec) {
    Map<String, EndpointSpec.HostAndPort> addresses = new LinkedHashMap<>();
    spec.endpoints()
        .external()
        .ifPresent(address -> addresses.put(entryName(spec, "external"), address));
    spec.endpoints().virtual().ifPresent(address -> addresses.put(entryName(spec, "vip"), address));
    return addresses;
  }

  /** A node may have the name {@code word}, but no node name contains a dot. */
  private static String entryName(ClusterSpec spec, String word) {
    return spec.name() + (spec.node(new NodeName(word)).isPresent() ? "." : "-") + word;
  }

  private static Map<String, Object> server(String hostAndPort, Credentials credentials) {
    return OrderedMap.of(
        "server", "https://" + hostAndPort, "certificate-authority-data", credentials.authority());
  }

  /**
   * For an endpoint on this machine: one context, named by its port so that several endpoints lie
   * side by side, with a user of its own, so that it can be taken out again whole.
   *
   * @param process whose end is the endpoint's end
   */
  static Kubeconfig overEndpoint(
      ClusterSpec spec, Credentials credentials, int port, ProcessMark process) {
    Map<String, Object> mark = mark(spec, credentials);
    mark.put("process", process.toString());
    String name = "%s-connect-%d".formatted(spec.name(), port);
    String context = contextName(credentials.person(), name);
    Map<String, Object> cluster = new LinkedHashMap<>();
    cluster.put("server", "https://127.0.0.1:" + port);
    cluster.put("tls-server-name", spec.domain().endpointName());
    cluster.put("certificate-authority-data", credentials.authority());
    return of(
        List.of(named(name, "cluster", cluster, mark)),
        named(context, "user", entry(credentials), mark),
        List.of(context(context, name, context, mark)),
        context);
  }

  /** The current context. */
  public String currentContext() {
    return String.valueOf(document.get("current-context"));
  }

  /** The names of its contexts. */
  public List<String> contexts() {
    return ((List<?>) document.getOrDefault("contexts", List.of()))
        .stream().map(entry -> String.valueOf(((Map<?, ?>) entry).get("name"))).toList();
  }

  /** As YAML. */
  public String text() {
    return KubernetesYaml.of(document);
  }

  private static Kubeconfig of(
      List<Object> clusters, Object user, List<Object> contexts, String current) {
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("apiVersion", "v1");
    document.put("kind", "Config");
    document.put("clusters", clusters);
    document.put("users", List.of(user));
    document.put("contexts", contexts);
    document.put("current-context", current);
    return new Kubeconfig(document);
  }

  private static String contextName(Optional<UserIdentity> person, String cluster) {
    return person.map(one -> one.user() + "@" + cluster).orElse(cluster);
  }

  private static Map<String, Object> mark(ClusterSpec spec, Credentials credentials) {
    return OrderedMap.of("cluster", spec.name().value(), "authority", credentials.authorityId());
  }

  private static Map<String, Object> entry(Credentials credentials) {
    return OrderedMap.of(
        "client-certificate-data",
        credentials.certificate(),
        "client-key-data",
        credentials.keyText());
  }

  private static Map<String, Object> context(
      String name, String cluster, String user, Map<String, Object> mark) {
    Map<String, Object> context = OrderedMap.of("cluster", cluster, "user", user);
    return named(name, "context", context, mark);
  }

  private static Map<String, Object> named(
      String name, String kind, Map<String, Object> value, Map<String, Object> mark) {
    Map<String, Object> extension = new LinkedHashMap<>();
    extension.put("name", MARK);
    // a copy: one object in several places would be written as an anchor and its aliases
    extension.put("extension", new LinkedHashMap<>(mark));
    value.put("extensions", List.of(extension));
    return OrderedMap.of("name", name, kind, value);
  }

  @Override
  public String toString() {
    return "***";
  }
}
