package dev.mainstay.cluster.certificates;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.certificates.KubeadmCertificate.Authority;
import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Compares the CAs and the service account key of the masters. A pure function.
 *
 * <p>A version is right only if more than half of all masters have it, and if no worker trusts
 * another cluster CA. The files of the other masters then count as damaged. Without such a version,
 * nothing is replaced.
 *
 * @param hosts the certificates of all hosts, with that damage added
 * @param contested the files without a right version
 */
public record SharedKeys(
    Map<NodeName, HostCertificates> hosts, Set<String> contested, List<Problem> problems) {
  private static final String SA_KEY = "/etc/kubernetes/pki/sa.key";
  private static final String SA_PUBLIC = "/etc/kubernetes/pki/sa.pub";

  public static SharedKeys compare(ClusterSpec spec, Map<NodeName, HostCertificates> seen) {
    SharedKeys keys = new SharedKeys(new HashMap<>(seen), new TreeSet<>(), new ArrayList<>());
    // The cluster CA is the first one, and the others depend on its result.
    for (Authority authority : Authority.values()) {
      // The owner of an external CA replaces it on one master at a time.
      if (!isExempt(seen, authority.key())
          && seen.values().stream().anyMatch(host -> host.hasKeyOf(authority))) {
        keys.compare(spec, seen, List.of(authority.certificate(), authority.key()));
      }
    }
    if (!isExempt(seen, SA_KEY) && !isExempt(seen, SA_PUBLIC)) {
      keys.compare(spec, seen, List.of(SA_KEY, SA_PUBLIC));
    }
    return keys;
  }

  /**
   * A new master would copy any version of a contested file, and could give the wrong one a
   * majority.
   */
  void refuseJoin() {
    if (!problems.isEmpty()) {
      throw new Failure.Refused(
          CertificateError.MASTER_KEYS_DIFFER,
          "no master can join, because " + problems.getFirst().what(),
          problems.getFirst().remedy());
    }
  }

  private static boolean isExempt(Map<NodeName, HostCertificates> seen, String file) {
    return seen.values().stream()
        .anyMatch(host -> KeyState.EXEMPT.equals(host.keys().digests().get(file)));
  }

  /** Empty if the host has no intact version. */
  private static Optional<String> version(HostCertificates host, String file) {
    return Optional.ofNullable(host.keys().digests().get(file))
        .or(() -> Optional.ofNullable(host.onDisk().get(file)).map(Certificate::sha256))
        .filter(_ -> !host.damage().has(file));
  }

  /** The two files of {@code pair} belong together, so neither is replaced if one is contested. */
  private void compare(ClusterSpec spec, Map<NodeName, HostCertificates> seen, List<String> pair) {
    Map<String, List<NodeName>> wrong = new TreeMap<>();
    for (String file : pair) {
      Map<String, List<NodeName>> holders = new LinkedHashMap<>();
      for (NodeSpec master : spec.masters()) {
        version(seen.getOrDefault(master.name(), HostCertificates.NONE), file)
            .ifPresent(version ->
                holders.computeIfAbsent(version, _ -> new ArrayList<>()).add(master.name()));
      }
      if (holders.size() < 2) {
        continue;
      }
      Optional<String> right =
          holders.entrySet().stream()
              .filter(each -> each.getValue().size() >= Quorum.of(spec.masters().size()))
              .map(Map.Entry::getKey)
              // A majority that may have the wrong cluster CA proves nothing about other keys.
              .filter(_ -> !contested.contains(Authority.CLUSTER.certificate()))
              .filter(version ->
                  spec.workers().stream()
                      .flatMap(worker ->
                          version(seen.getOrDefault(worker.name(), HostCertificates.NONE), file)
                              .stream())
                      .allMatch(version::equals))
              .findFirst();
      if (right.isEmpty()) {
        contested.addAll(pair);
        problems.add(undecided(file, holders.values()));
        return;
      }
      holders.remove(right.get());
      wrong.put(file, holders.values().stream().flatMap(List::stream).toList());
    }
    wrong.forEach((file, masters) ->
        masters.forEach(
            master -> hosts.computeIfPresent(master, (_, host) -> withDifferent(host, file))));
  }

  /** What another CA has signed must be issued again. */
  private static HostCertificates withDifferent(HostCertificates host, String file) {
    Map<String, Damage.Kind> files = new HashMap<>(host.damage().files());
    files.put(file, Damage.Kind.DIFFERENT);
    for (KubeadmCertificate name : KubeadmCertificate.values()) {
      if (name.authority().certificate().equals(file) && host.of(name).isPresent()) {
        files.putIfAbsent(name.file(), Damage.Kind.OF_OTHER_CA);
      }
    }
    if (file.equals(Authority.CLUSTER.certificate())) {
      files.putIfAbsent(PlanRepairs.KUBELET_CONF, Damage.Kind.OF_OTHER_CA);
    }
    return host.with(new Damage(files, host.damage().spares()));
  }

  private static Problem undecided(String file, Collection<List<NodeName>> groups) {
    return Problem.error(
        CertificateError.MASTER_KEYS_DIFFER,
        "masters",
        "%s differs between %s, and Mainstay cannot tell which version is right"
            .formatted(
                file,
                groups.stream()
                    .map(masters ->
                        masters.stream().map(NodeName::value).collect(Collectors.joining("+")))
                    .collect(Collectors.joining(" and "))),
        Message.of(
            "Make all masters reachable. If the problem remains, find the master that has the"
                + " original file, and move this file and its counterpart out of"
                + " /etc/kubernetes/pki on the others. Then run %s, and reboot those masters with"
                + " %s.",
            mainstay("apply"), mainstay("apply --reboot NAME")));
  }
}
