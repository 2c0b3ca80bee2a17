package dev.mainstay.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.mainstay.cluster.certificates.RenewCertificates;
import dev.mainstay.cluster.changes.ApplyChanges;
import dev.mainstay.cluster.changes.PlanChanges;
import dev.mainstay.cluster.changes.Planner;
import dev.mainstay.cluster.drill.RunDrill;
import dev.mainstay.cluster.etcd.DefragmentEtcd;
import dev.mainstay.cluster.etcd.RecoverEtcd;
import dev.mainstay.cluster.etcd.RestoreEtcd;
import dev.mainstay.cluster.etcd.UndoEtcd;
import dev.mainstay.cluster.nodes.ResetCluster;
import dev.mainstay.cluster.release.ReleaseCluster;
import dev.mainstay.cluster.rotation.RotateCas;
import dev.mainstay.cluster.secrets.RotateKey;
import dev.mainstay.engine.Apply;
import dev.mainstay.engine.Journal;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.operations.run.LockedPlan;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PlanRunner;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.ssh.Hosts;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Dependencies between modules and packages point only downward, and adapters hide their libraries.
 */
final class ArchitectureTest {
  static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .importPackages("dev.mainstay");

  private static final String[] FRONT_ENDS = {"dev.mainstay.cli..", "dev.mainstay.server.."};

  /** What each package may know of the others. */
  private static final Map<String, List<String>> KNOWS =
      Map.of(
          "model",
          List.of(),
          "engine",
          List.of("model"),
          "ssh",
          List.of("model"),
          "endpoint",
          List.of("model", "ssh"),
          "bundle",
          List.of("model"),
          // both download Debian packages, from one mirror
          "playground",
          List.of("model", "bundle"),
          "cluster",
          List.of("model", "engine", "ssh", "endpoint", "bundle"),
          "operations",
          List.of("model", "engine", "ssh", "endpoint", "bundle", "cluster"),
          "server",
          List.of("model", "engine", "ssh", "bundle", "cluster", "operations"));

  @Test
  void arrowsRunOnlyDownward() {
    for (String from : KNOWS.keySet()) {
      for (String to :
          List.of(
              "model",
              "engine",
              "ssh",
              "endpoint",
              "bundle",
              "cluster",
              "operations",
              "server",
              "playground",
              "cli")) {
        if (!to.equals(from) && !KNOWS.getOrDefault(from, List.of()).contains(to)) {
          noClasses()
              .that()
              .resideInAPackage("dev.mainstay." + from + "..")
              .should()
              .dependOnClassesThat()
              .resideInAPackage("dev.mainstay." + to + "..")
              .check(CLASSES);
        }
      }
    }
  }

  @Test
  void theDomainKnowsTheTransportsPortAndNotItsAdapter() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "dev.mainstay.cluster..", "dev.mainstay.endpoint..", "dev.mainstay.operations..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("dev.mainstay.ssh.mina..", "org.apache.sshd..")
        .check(CLASSES);
    noClasses()
        .that()
        .resideOutsideOfPackage("dev.mainstay.ssh.mina..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.apache.sshd..")
        .check(CLASSES);
  }

  /**
   * What each package of {@code cluster} may know of the others, from the ground up: a new arrow is
   * a decision.
   */
  private static final Map<String, List<String>> FEATURES =
      Map.ofEntries(
          Map.entry("remote", List.of()),
          Map.entry("hosts", List.of("remote")),
          Map.entry("kubeadm", List.of("remote")),
          Map.entry("lock", List.of("remote")),
          Map.entry("observe", List.of("hosts", "remote")),
          Map.entry("proxy", List.of("hosts", "remote")),
          Map.entry("upkeep", List.of("hosts", "remote")),
          Map.entry("plan", List.of("observe", "hosts", "remote")),
          Map.entry("containerd", List.of("plan", "observe", "hosts", "remote")),
          Map.entry("preparation", List.of("nodes", "plan", "observe", "hosts", "remote")),
          Map.entry("objects", List.of("remote")),
          Map.entry("builtin", List.of("observe")),
          Map.entry("charts", List.of("builtin", "objects", "plan", "observe", "hosts", "remote")),
          Map.entry("bucket", List.of("remote")),
          Map.entry("etcd", List.of("bucket", "plan", "observe", "hosts", "remote")),
          Map.entry("stored", List.of("observe", "hosts", "remote")),
          Map.entry("addons", List.of("stored", "plan", "observe", "hosts", "kubeadm", "remote")),
          Map.entry(
              "certificates", List.of("etcd", "plan", "observe", "hosts", "kubeadm", "remote")),
          Map.entry(
              "provision",
              List.of(
                  "virtualip",
                  "containerd",
                  "upkeep",
                  "bucket",
                  "etcd",
                  "plan",
                  "observe",
                  "proxy",
                  "hosts",
                  "kubeadm",
                  "remote")),
          Map.entry(
              "nodes",
              List.of("stored", "etcd", "plan", "observe", "proxy", "hosts", "kubeadm", "remote")),
          Map.entry(
              "upgrade", List.of("nodes", "plan", "lock", "observe", "hosts", "kubeadm", "remote")),
          Map.entry("rotation", List.of("certificates", "plan", "observe", "kubeadm", "remote")),
          Map.entry("secrets", List.of("nodes", "stored", "plan", "observe", "hosts", "remote")),
          Map.entry("policies", List.of("plan", "observe", "hosts", "remote")),
          Map.entry("virtualip", List.of("plan", "observe", "hosts", "remote")),
          Map.entry(
              "diff",
              List.of(
                  "proxy", "upgrade", "nodes", "plan", "observe", "hosts", "kubeadm", "remote")),
          Map.entry(
              "adopt",
              List.of(
                  "provision",
                  "nodes",
                  "certificates",
                  "stored",
                  "plan",
                  "observe",
                  "proxy",
                  "hosts",
                  "kubeadm",
                  "remote")),
          Map.entry("release", List.of("nodes", "stored", "plan", "observe", "hosts", "remote")),
          Map.entry("access", List.of("certificates", "remote")),
          Map.entry(
              "changes",
              List.of(
                  "adopt",
                  "virtualip",
                  "diff",
                  "containerd",
                  "preparation",
                  "policies",
                  "charts",
                  "secrets",
                  "upgrade",
                  "nodes",
                  "provision",
                  "certificates",
                  "addons",
                  "stored",
                  "etcd",
                  "plan",
                  "lock",
                  "observe",
                  "hosts",
                  "remote")),
          Map.entry(
              "status",
              List.of(
                  "virtualip",
                  "containerd",
                  "preparation",
                  "policies",
                  "charts",
                  "upkeep",
                  "secrets",
                  "access",
                  "stored",
                  "upgrade",
                  "nodes",
                  "provision",
                  "certificates",
                  "etcd",
                  "observe",
                  "proxy",
                  "hosts",
                  "remote")),
          Map.entry(
              "drill", List.of("status", "access", "etcd", "plan", "observe", "hosts", "remote")));

  @Test
  void arrowsBetweenFeaturesRunOnlyDownward() {
    FEATURES.forEach((from, known) -> {
      String[] unknown =
          FEATURES.keySet().stream()
              .filter(to -> !to.equals(from) && !known.contains(to))
              .map(to -> "dev.mainstay.cluster." + to)
              .toArray(String[]::new);
      noClasses()
          .that()
          .resideInAPackage("dev.mainstay.cluster." + from)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(unknown)
          .check(CLASSES);
    });
    classes()
        .that()
        .resideInAPackage("dev.mainstay.cluster..")
        .should()
        .resideInAnyPackage(
            FEATURES.keySet().stream()
                .map(name -> "dev.mainstay.cluster." + name)
                .toArray(String[]::new))
        .check(CLASSES);
  }

  @Test
  void whatABundleIsKnowsNotHowItIsMade() {
    noClasses()
        .that()
        .resideInAPackage("dev.mainstay.bundle")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("dev.mainstay.bundle.*..")
        .check(CLASSES);
    slices().matching("dev.mainstay.bundle.(*)..").should().beFreeOfCycles().check(CLASSES);
  }

  @Test
  void frontEndsUseFeaturesAndNotWhatTheseAreMadeOf() {
    noClasses()
        .that()
        .resideInAnyPackage(FRONT_ENDS)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "dev.mainstay.cluster.remote",
            "dev.mainstay.cluster.hosts",
            "dev.mainstay.cluster.kubeadm",
            "dev.mainstay.cluster.observe",
            "dev.mainstay.cluster.proxy")
        .check(CLASSES);
  }

  /** A front end that could reach these could change a cluster without the lock or a journal. */
  @Test
  void frontEndsTakeNoLockAndOrderNoSteps() {
    noClasses()
        .that()
        .resideInAnyPackage(FRONT_ENDS)
        .should()
        .dependOnClassesThat()
        .resideInAPackage("dev.mainstay.cluster.lock")
        .orShould()
        .dependOnClassesThat()
        .belongToAnyOf(
            ApplyChanges.class,
            Planner.class,
            Journal.class,
            PlanRunner.class,
            LockedPlan.class,
            PreparedPlan.class)
        .check(CLASSES);
    noClasses()
        .that()
        .resideInAnyPackage(FRONT_ENDS)
        .should()
        .callMethod(ManagedCluster.class, "lock", Hosts.class)
        .orShould()
        .callMethod(ManagedCluster.class, "connect")
        .check(CLASSES);
    Set<Class<?>> runners =
        Set.of(
            Apply.class,
            PlanChanges.class,
            RestoreEtcd.class,
            RecoverEtcd.class,
            UndoEtcd.class,
            DefragmentEtcd.class,
            RotateKey.class,
            RenewCertificates.class,
            RotateCas.class,
            ReleaseCluster.class,
            ResetCluster.class,
            RunDrill.class,
            Plan.class,
            Phase.class,
            Step.class);
    noClasses()
        .that()
        .resideInAnyPackage(FRONT_ENDS)
        .should()
        .callConstructorWhere(
            DescribedPredicate.describe(
                "it makes or runs a plan",
                call -> runners.stream().anyMatch(call.getTargetOwner()::isEquivalentTo)))
        .check(CLASSES);
  }

  /** Other commands run without the server's libraries. */
  @Test
  void oneClassOfTheCommandLineUsesTheServer() {
    noClasses()
        .that()
        .resideInAPackage("dev.mainstay.cli..")
        .and()
        .doNotHaveSimpleName("RunServer")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("dev.mainstay.server..")
        .check(CLASSES);
  }

  @Test
  void packagesHaveNoCycles() {
    // ClusterFile is a released class, so it cannot move into the package that implements it
    slices()
        .matching("dev.mainstay.(**)")
        .should()
        .beFreeOfCycles()
        .ignoreDependency(
            JavaClass.Predicates.belongToAnyOf(ClusterFile.class), DescribedPredicate.alwaysTrue())
        .check(CLASSES);
  }

  @Test
  void plansArePure() {
    noClasses()
        .that()
        .haveNameMatching(
            "dev\\.mainstay\\.cluster\\.\\w+\\.(Planner|ChangeGuard|UpgradePath|Preflight|ClusterHealth|Assess(Status|Node)|ApiOutage|NodeDriftProblems"
                + "|Plan(Adoption|Install|Charts|Hosts|Upgrade|Joins|Removals|Amendments|Addons|Dns|Policies|VirtualIp|Renewal|Rotation|Restore|Recovery|Encryption))")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("dev.mainstay.ssh..", "java.net..", "java.time.chrono..")
        .orShould()
        .dependOnClassesThat()
        .haveFullyQualifiedName("java.nio.file.Files")
        .orShould()
        .dependOnClassesThat()
        .haveSimpleName("RemoteScripts")
        .check(CLASSES);
  }

  @Test
  void allModulesWereRead() {
    assertThat(CLASSES.contain(Main.class)).isTrue();
    assertThat(CLASSES.size()).isGreaterThan(200);
  }
}
