package dev.mainstay.cluster.kubeadm;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.DnsSpec;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The strategic merge patch for the CoreDNS Deployment: its resources and its readiness probe. */
public final class CoreDnsPatch {
  private static final String PATH = KubeadmConfig.PATCHES + "/corednsdeployment0+strategic.yaml";

  /**
   * A new pod misses its first probe. With the default period, each drain would wait 10 s for the
   * second one. A pod still becomes unready only after 30 s.
   */
  private static final String PROBE =
      "\"readinessProbe\": {\"periodSeconds\": 2, \"failureThreshold\": 15}";

  private CoreDnsPatch() {}

  /** The file on masters that kubeadm applies whenever it generates CoreDNS. */
  public static HostFile file(DnsSpec dns) {
    if (!dns.managed()) {
      return HostFile.absent(PATH);
    }
    String fields = dns.resources().isEmpty() ? PROBE : PROBE + ", " + resources(dns);
    return new HostFile(
        PATH, "644", "{\"spec\": {\"template\": {%s}}}\n".formatted(container(fields)));
  }

  /** The member {@code spec} of the pod template, as JSON. It sets or removes every resource. */
  public static String podSpec(DnsSpec dns) {
    return container(resources(dns));
  }

  private static String container(String fields) {
    return "\"spec\": {\"containers\": [{\"name\": \"coredns\", %s}]}".formatted(fields);
  }

  private static String resources(DnsSpec dns) {
    return "\"resources\": {%s, %s}".formatted(group(dns, "requests"), group(dns, "limits"));
  }

  private static String group(DnsSpec dns, String group) {
    return Stream.of(DnsSpec.Resource.values())
        .filter(resource -> resource.group().equals(group))
        .map(resource ->
            "\"%s\": %s"
                .formatted(
                    resource.key(),
                    dns.effective(resource).map("\"%s\""::formatted).orElse("null")))
        .collect(Collectors.joining(", ", "\"" + group + "\": {", "}"));
  }
}
