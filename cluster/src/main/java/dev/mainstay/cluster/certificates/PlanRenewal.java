package dev.mainstay.cluster.certificates;

import dev.mainstay.cluster.certificates.CertificateAction.RenewCertificates.Afterwards;
import dev.mainstay.cluster.certificates.CertificateAction.RenewCertificates.Share;
import dev.mainstay.cluster.certificates.KubeadmCertificate.Authority;
import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Step;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans which certificates to renew, and in which order. A pure function of the observed state.
 *
 * <pre>
 * 0. Replace files that are missing, empty or truncated: {@link PlanRepairs}
 * 1. Renew expired kubelet certificates in parallel. Without one, a kubelet cannot start the
 *    controllers that step 2 restarts. A master's CA key signs them, so no API is needed.
 * 2. Renew masters one at a time. Those whose API server or etcd member is down because of an
 *    expired certificate go first, because the others wait for them to be healthy.
 * </pre>
 *
 * <p>Before a master is renewed, all other masters must be healthy, except those that are still
 * waiting for their own expired certificates to be renewed. If the remaining masters have no
 * quorum, there is none to protect. The master is then renewed without waiting, and the next one
 * forms a quorum with it.
 *
 * <p>A renewal never replaces a CA, because every client trusts those exact certificates.
 */
public final class PlanRenewal {
  static final String KUBELETS = "certificates/kubelet";
  static final String MASTERS = "certificates/renew";

  /** The title of each phase by its path, in the order of the plan. */
  public static final Map<String, String> TITLES = titles();

  private static Map<String, String> titles() {
    Map<String, String> titles = new LinkedHashMap<>();
    titles.put(PlanRepairs.PHASE, "repair damaged certificates, keys and kubeconfigs");
    titles.put(KUBELETS, "renew kubelet certificates");
    titles.put(MASTERS, "renew certificates, one master at a time");
    return Collections.unmodifiableMap(titles);
  }

  private static Phase<Action> phase(String path, List<Step<Action>> steps) {
    return new Phase<>(path, Objects.requireNonNull(TITLES.get(path)), steps);
  }

  /** Whether to renew only the certificates that are due, or all of them. */
  enum Extent {
    DUE,
    ALL
  }

  /**
   * A planned renewal.
   *
   * @param phases in reading order; empty where nothing is due
   * @param problems the certificates that are due but cannot be renewed
   * @param bringsBack whether a master's API server, etcd member or kubelet is down until the
   *     renewal
   */
  public record Renewal(List<Phase<Action>> phases, List<Problem> problems, boolean bringsBack) {
    public static final Renewal NONE = new Renewal(List.of(), List.of(), false);

    public Renewal {
      phases = phases.stream().filter(phase -> !phase.steps().isEmpty()).toList();
      problems = List.copyOf(problems);
    }

    /** The steps that replace damaged files; they wait for no other step. May be empty. */
    public List<Phase<Action>> repairs() {
      return phases.stream()
          .map(phase ->
              new Phase<>(
                  phase.path(),
                  phase.title(),
                  phase.steps().stream()
                      .filter(step -> step.reason() == StepReason.CERTIFICATE_DAMAGED)
                      .toList()))
          .filter(phase -> !phase.steps().isEmpty())
          .toList();
    }

    /** Whether {@link #repairs} does more than restart components. */
    public boolean replacesFiles() {
      return repairs().stream()
          .flatMap(phase -> phase.steps().stream())
          .anyMatch(step -> !(step.action() instanceof CertificateAction.Restart));
    }

    public Set<String> ids() {
      Set<String> ids = new HashSet<>();
      phases.forEach(phase -> phase.steps().forEach(step -> ids.add(step.id())));
      return ids;
    }
  }

  private final ClusterSpec spec;
  private final Map<NodeName, HostCertificates> seen;
  private final Extent extent;
  private final DueDate due;
  private final Instant now;
  private final PlanRepairs repairs;
  private final List<Problem> problems = new ArrayList<>();

  private PlanRenewal(
      ClusterSpec spec,
      Map<NodeName, HostCertificates> seen,
      Extent extent,
      DueDate due,
      Instant now) {
    this.spec = spec;
    SharedKeys keys = SharedKeys.compare(spec, seen);
    this.seen = keys.hosts();
    this.extent = extent;
    this.due = due;
    this.now = now;
    this.repairs = new PlanRepairs(spec, keys.hosts(), keys.contested(), problems);
  }

  /** What is due by the rule. */
  public static Renewal ofDue(ClusterSpec spec, Map<NodeName, HostCertificates> seen, Instant now) {
    return of(spec, seen, Extent.DUE, DueDate.RULE, now);
  }

  static Renewal of(
      ClusterSpec spec,
      Map<NodeName, HostCertificates> seen,
      Extent extent,
      DueDate due,
      Instant now) {
    return new PlanRenewal(spec, seen, extent, due, now).renewal();
  }

  private Renewal renewal() {
    List<Step<Action>> repaired = repairs.steps();
    Map<String, String> repairOf = new HashMap<>();
    repaired.forEach(step -> repairOf.put(step.node(), step.id()));
    Set<String> first = new HashSet<>();
    spec.masters()
        .forEach(
            master -> Stream.ofNullable(repairOf.get(master.name().value())).forEach(first::add));
    List<Step<Action>> kubelets = new ArrayList<>();
    for (NodeSpec node : spec.nodes()) {
      Set<String> own =
          Stream.ofNullable(repairOf.get(node.name().value())).collect(Collectors.toSet());
      kubelet(node).ifPresent(step -> kubelets.add(step.alsoAfter(first).alsoAfter(own)));
    }
    Set<String> restored =
        Stream.concat(repaired.stream(), kubelets.stream())
            .filter(step -> step.reason() == StepReason.CERTIFICATE_DAMAGED)
            .map(Step::id)
            .collect(Collectors.toSet());
    List<Step<Action>> masters = new ArrayList<>(repairs.restarts(members(), restored));
    Set<NodeSpec> serving = new HashSet<>(members());
    serving.removeIf(master -> !seen.containsKey(master.name()) || isCutOff(master));
    for (NodeSpec master : cutOffFirst()) {
      Set<String> after = new HashSet<>(first);
      if (!masters.isEmpty()) {
        after.add(masters.getLast().id());
      }
      kubelets.stream()
          .filter(step -> step.node().equals(master.name().value()))
          .forEach(step -> after.add(step.id()));
      master(master, serving, after)
          .ifPresent(step -> {
            masters.add(step);
            serving.add(master);
          });
    }
    return new Renewal(
        List.of(
            phase(PlanRepairs.PHASE, repaired), phase(KUBELETS, kubelets), phase(MASTERS, masters)),
        problems,
        (!masters.isEmpty() && members().stream().anyMatch(this::isCutOff))
            || members().stream().anyMatch(this::isKubeletCutOff));
  }

  private HostCertificates of(NodeSpec node) {
    return seen.getOrDefault(node.name(), HostCertificates.NONE);
  }

  /** The masters that have an etcd member, as far as is known: not those that are yet to join. */
  private List<NodeSpec> members() {
    return spec.masters().stream()
        .filter(master ->
            !seen.containsKey(master.name())
                || of(master).of(KubeadmCertificate.ETCD_SERVER).isPresent()
                || of(master).damage().has(KubeadmCertificate.ETCD_SERVER))
        .toList();
  }

  private List<NodeSpec> cutOffFirst() {
    return members().stream().sorted(Comparator.comparing(one -> !isCutOff(one))).toList();
  }

  private boolean isCutOff(NodeSpec master) {
    return KubeadmCertificate.withoutWhichNothingServes().stream()
        .anyMatch(name -> of(master).hasEnded(name, now));
  }

  private boolean isKubeletCutOff(NodeSpec node) {
    Certificate client = of(node).onDisk().get(KubeletCertificate.CLIENT.file());
    return client != null && client.hasEnded(now);
  }

  private int quorum() {
    return Quorum.of(members().size());
  }

  // 1. kubelets

  private Optional<Step<Action>> kubelet(NodeSpec node) {
    HostCertificates host = of(node);
    List<KubeletCertificate> overdue = new ArrayList<>();
    boolean ended = false;
    for (KubeletCertificate one : KubeletCertificate.values()) {
      Certificate certificate = host.onDisk().get(one.file());
      if (host.damage().has(one)) {
        overdue.add(one);
      } else if (certificate != null
          && (one == KubeletCertificate.CLIENT
              ? DueDate.isOverdueOfKubelet(certificate, now)
              : DueDate.RULE.isDue(certificate, now) && !host.clusterSignsKubeletServer())) {
        overdue.add(one);
        ended |= certificate.hasEnded(now);
      }
    }
    if (overdue.isEmpty()) {
      return Optional.empty();
    }
    String damaged = host.damage().describe(file -> file.startsWith("/var/lib/kubelet/"));
    Optional<NodeSpec> signer = signer();
    if (signer.isEmpty() && overdue.remove(KubeletCertificate.CLIENT)) {
      problems.add(
          Problem.error(
              CertificateError.CA_KEY_MISSING,
              node.name().value(),
              "the kubelet's client certificate is due for renewal, but no master has the CA key",
              "On the machine that has the CA key, issue a new certificate with the subject `CN=system:node:%s, O=system:nodes`. Save the certificate and its private key in %s on this node, then restart the kubelet."
                  .formatted(spec.kubernetesName(node), HostCertificates.KUBELET_CLIENT)));
      if (overdue.isEmpty()) {
        return Optional.empty();
      }
    }
    return Optional.of(
        Steps.onNode(
            KUBELETS,
            node,
            overdue.stream().anyMatch(host.damage()::has)
                ? StepReason.CERTIFICATE_DAMAGED
                : ended ? StepReason.CERTIFICATE_ENDED : StepReason.CERTIFICATE_DUE,
            "renew the kubelet's "
                + String.join(" and ", overdue.stream().map(KubeletCertificate::word).toList())
                + (overdue.size() == 1 ? " certificate" : " certificates")
                + " and restart the kubelet"
                + (damaged.isEmpty() ? "" : ", because " + damaged),
            Disruption.NODE,
            Set.of(),
            new CertificateAction.RenewKubelet(node, signer, overdue)));
  }

  private Optional<NodeSpec> signer() {
    return spec.masters().stream()
        .filter(master -> repairs.canSign(master, Authority.CLUSTER))
        .filter(master ->
            of(master)
                .of(Authority.CLUSTER)
                .map(authority -> !authority.hasEnded(now))
                // it is restored first
                .orElse(true))
        .findFirst();
  }

  // 2. masters

  private Optional<Step<Action>> master(NodeSpec master, Set<NodeSpec> serving, Set<String> after) {
    HostCertificates host = of(master);
    if (host.damage().files().keySet().stream().anyMatch(Damage::isShared)) {
      return Optional.empty(); // whether it can sign is known only after the repair
    }
    List<KubeadmCertificate> names = new ArrayList<>();
    boolean ended = false;
    boolean isDue = false;
    for (KubeadmCertificate name : KubeadmCertificate.values()) {
      Optional<Certificate> certificate = host.of(name);
      if (certificate.isEmpty() || host.damage().has(name)) {
        continue; // super-admin.conf lies on the first master alone
      }
      boolean byDate = due.isDue(certificate.get(), now);
      if ((byDate || extent == Extent.ALL) && canBeSigned(master, host, name)) {
        names.add(name);
        ended |= certificate.get().hasEnded(now);
        isDue |= byDate;
      }
    }
    boolean lacksNames =
        lacksNames(host) && canBeSigned(master, host, KubeadmCertificate.APISERVER);
    if (lacksNames && !names.contains(KubeadmCertificate.APISERVER)) {
      names.add(KubeadmCertificate.APISERVER);
    }
    if (names.isEmpty() && host.outdated().isEmpty()) {
      return Optional.empty();
    }
    long others = serving.stream().filter(other -> !other.equals(master)).count();
    boolean quorumWithout = others + (serving.contains(master) ? 1 : 0) >= quorum();
    List<NodeSpec> gate =
        quorumWithout
            ? members().stream()
                .filter(other -> !other.equals(master))
                // one that is dead for good must not keep the others' certificates until they end
                .filter(other -> seen.containsKey(other.name()))
                .filter(other -> serving.contains(other) || !isCutOff(other))
                .toList()
            : List.of();
    return Optional.of(
        Steps.onNode(
            MASTERS,
            master,
            ended
                ? StepReason.CERTIFICATE_ENDED
                : names.isEmpty()
                    ? StepReason.CERTIFICATE_NOT_IN_USE
                    : isDue
                        ? StepReason.CERTIFICATE_DUE
                        : lacksNames
                            ? StepReason.CERTIFICATE_LACKS_NAMES
                            : StepReason.RENEWAL_ASKED,
            what(host, names)
                + (lacksNames
                    ? ", so that the API server certificate includes "
                        + String.join(", ", spec.certSANs())
                    : "")
                + adminClients(names.stream().map(KubeadmCertificate::word).toList())
                + (quorumWithout
                    ? ""
                    : "; expired certificates have already broken the etcd quorum, so Mainstay"
                        + " skips its usual health check of the other masters"),
            Disruption.CONTROL_PLANE,
            after,
            new CertificateAction.RenewCertificates(
                master,
                names,
                lacksNames,
                share(host, names),
                gate,
                others + 1 >= quorum() ? Afterwards.SERVES : Afterwards.WAITS_FOR_QUORUM)));
  }

  /** Whether the apiserver's certificate is not for all names of the file. */
  private boolean lacksNames(HostCertificates host) {
    return host.of(KubeadmCertificate.APISERVER)
        .filter(certificate ->
            spec.certSANs().stream()
                .anyMatch(
                    name -> certificate.names().stream().noneMatch(its -> isSameName(its, name))))
        .isPresent();
  }

  /** IPv6 addresses are written in many ways. */
  private static boolean isSameName(String inCertificate, String name) {
    return inCertificate.startsWith("IP:")
        ? Address.parse(inCertificate.substring("IP:".length()))
            .filter(address -> Address.parse(name).equals(Optional.of(address)))
            .isPresent()
        : inCertificate.equals("DNS:" + name);
  }

  private static String what(HostCertificates host, List<KubeadmCertificate> names) {
    if (names.isEmpty()) {
      return "restart "
          + String.join(" and ", host.outdated().stream().sorted().toList())
          + " to load the current certificates";
    }
    return share(host, names) == Share.ALL
        ? "renew all " + names.size() + " certificates"
        : "renew " + String.join(", ", names.stream().map(KubeadmCertificate::word).toList());
  }

  private static Share share(HostCertificates host, List<KubeadmCertificate> names) {
    return Arrays.stream(KubeadmCertificate.values())
            .allMatch(name -> host.of(name).isEmpty() || names.contains(name))
        ? Share.ALL
        : Share.SOME;
  }

  private boolean canBeSigned(NodeSpec master, HostCertificates host, KubeadmCertificate name) {
    Authority authority = name.authority();
    String where = master.name().value();
    if (!host.hasKeyOf(authority)) {
      problem(
          Problem.error(
              CertificateError.CA_KEY_MISSING,
              where,
              "certificates are due for renewal, but the CA key %s is not on this master (external CA)"
                  .formatted(authority.key()),
              "Renew the %s certificate on the machine that has the CA key, and copy the renewed certificate to this master. Mainstay signs only with keys that are on the masters."
                  .formatted(name.word())));
      return false;
    }
    if (host.of(authority).map(one -> one.hasEnded(now)).orElse(true)) {
      problem(
          Problem.error(
              CertificateError.CA_EXPIRED,
              where,
              "the CA certificate %s has expired, so it cannot issue valid certificates"
                  .formatted(authority.certificate()),
              CertificateHealth.AUTHORITY));
      return false;
    }
    return true;
  }

  /** Once a host and authority is enough. */
  private void problem(Problem problem) {
    if (problems.stream()
        .noneMatch(
            one -> one.where().equals(problem.where()) && one.what().equals(problem.what()))) {
      problems.add(problem);
    }
  }

  /** What else a step does if admin.conf is among the {@code reissued} files. */
  static String adminClients(List<String> reissued) {
    return reissued.stream().anyMatch(name -> name.endsWith("admin.conf"))
        ? "; update copied credentials in /root/.kube/config and restart static pods that mount"
            + " admin.conf"
        : "";
  }
}
