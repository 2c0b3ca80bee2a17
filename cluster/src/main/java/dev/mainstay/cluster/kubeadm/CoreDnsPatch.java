package dev.mainstay.cluster.kubeadm;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.DnsSpec;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The strategic merge patch that gives the CoreDNS Deployment the resources in {@code dns}. */
public final class CoreDnsPatch {
  private static final String PATH = KubeadmConfig.PATCHES + "/corednsdeployment0+strategic.yaml";

  private CoreDnsPatch() {}

  /** The file on masters with which kubeadm keeps the resources when it regenerates CoreDNS. */
  public static HostFile file(DnsSpec dns) {
    return dns.resources().isEmpty()
        ? HostFile.absent(PATH)
        : new HostFile(PATH, "644", "{\"spec\": {\"template\": {%s}}}\n".formatted(podSpec(dns)));
  }

  /** The member {@code spec} of the pod template, as JSON. It sets or removes every value. */
  public static String podSpec(DnsSpec dns) {
    return "\"spec\": {\"containers\": [{\"name\": \"coredns\", \"resources\": {%s, %s}}]}"
        .formatted(group(dns, "requests"), group(dns, "limits"));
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
