package dev.mainstay.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.mainstay.cluster.Features;
import dev.mainstay.cluster.certificates.RenewCertificates;
import dev.mainstay.cluster.changes.ApplyChanges;
import dev.mainstay.cluster.changes.PlanChanges;
import dev.mainstay.cluster.changes.Planner;
import dev.mainstay.cluster.encryption.RotateKey;
import dev.mainstay.cluster.etcd.members.DefragmentEtcd;
import dev.mainstay.cluster.etcd.restore.RecoverEtcd;
import dev.mainstay.cluster.etcd.restore.RestoreEtcd;
import dev.mainstay.cluster.etcd.restore.UndoEtcd;
import dev.mainstay.cluster.nodes.remove.ResetCluster;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.StatusProbe;
import dev.mainstay.cluster.plan.ClusterReason;
import dev.mainstay.cluster.rotation.RotateCas;
import dev.mainstay.cluster.status.ShowStatus;
import dev.mainstay.engine.Apply;
import dev.mainstay.engine.Journal;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Reason;
import dev.mainstay.engine.Step;
import dev.mainstay.features.adoption.release.ReleaseCluster;
import dev.mainstay.features.drill.RunDrill;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ErrorCode;
import dev.mainstay.operations.run.ApplyLoop;
import dev.mainstay.operations.run.LockedPlan;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PlanRunner;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
      Map.ofEntries(
          Map.entry("model", List.of()),
          Map.entry("engine", List.of("model")),
          Map.entry("ssh", List.of("model")),
          Map.entry("endpoint", List.of("model", "ssh")),
          Map.entry("controller", List.of()),
          Map.entry("bundle", List.of("model")),
          // both download Debian packages, from one mirror
          Map.entry("playground", List.of("model", "bundle")),
          Map.entry(
              "cluster", List.of("model", "engine", "ssh", "endpoint", "controller", "bundle")),
          Map.entry(
              "features",
              List.of("model", "engine", "ssh", "endpoint", "controller", "bundle", "cluster")),
          Map.entry(
              "operations",
              List.of("model", "engine", "ssh", "endpoint", "bundle", "cluster", "features")),
          Map.entry(
              "server",
              List.of("model", "engine", "ssh", "bundle", "cluster", "features", "operations")));

  private static final String[] DOMAIN = {"dev.mainstay.cluster..", "dev.mainstay.features.."};

  private static boolean isInDomain(JavaClass type) {
    return JavaClass.Predicates.resideInAnyPackage(DOMAIN).test(type);
  }

  @Test
  void arrowsRunOnlyDownward() {
    for (String from : KNOWS.keySet()) {
      for (String to :
          List.of(
              "model",
              "engine",
              "ssh",
              "endpoint",
              "controller",
              "bundle",
              "cluster",
              "features",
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
            "dev.mainstay.cluster..",
            "dev.mainstay.features..",
            "dev.mainstay.endpoint..",
            "dev.mainstay.operations..")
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
            "dev.mainstay.cluster.facts",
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
  void theTopLevelPackagesOfTheCoreHaveNoCycles() {
    slices().matching("dev.mainstay.cluster.(*)..").should().beFreeOfCycles().check(CLASSES);
  }

  /** Only the loop runs rounds, so no step can start an apply. */
  @Test
  void onlyOperationsStartTheLoop() {
    assertThat(CLASSES.get(ApplyLoop.class).getConstructorCallsToSelf())
        .map(call -> call.getOriginOwner().getSimpleName())
        .containsOnly(
            "ApplyOperation", "RebuildOperation", "RestoreOperation", "ScaleRun", "TaskRun");
  }

  @Test
  void theSharedPackagesKnowNoFeature() {
    String[] shared =
        Stream.of(
                "remote",
                "api",
                "facts",
                "observe",
                "kubeadm",
                "lock",
                "plan",
                "health",
                "steps",
                "pipeline",
                "gate",
                "health.cloud")
            .map("dev.mainstay.cluster."::concat)
            .toArray(String[]::new);
    noClasses()
        .that()
        .resideInAnyPackage(shared)
        .should()
        .dependOnClassesThat(
            JavaClass.Predicates.resideInAPackage("dev.mainstay.cluster..")
                .and(JavaClass.Predicates.resideOutsideOfPackages(shared)))
        .check(CLASSES);
  }

  /** Other loops would each decide by themselves what a stop and a deadline mean. */
  @Test
  void onlyOneClassWaits() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "dev.mainstay.cluster..", "dev.mainstay.features..", "dev.mainstay.operations..")
        .should()
        .callMethodWhere(
            DescribedPredicate.describe(
                "it sleeps",
                call ->
                    call.getTarget()
                        .getFullName()
                        .matches("java[.]\\S*[.](sleep|parkNanos|parkUntil)[(].*")))
        .check(CLASSES);
  }

  @Test
  void everyFeatureIsInTheList() {
    assertThat(Features.ALL.stream().map(feature -> feature.getClass().getName()))
        .containsExactlyInAnyOrderElementsOf(
            CLASSES.get(Feature.class).getAllSubclasses().stream()
                .map(JavaClass::getName)
                .toList());
  }

  @Test
  void planningAndAssessingUseNeitherSshNorTheEnvironment() {
    Stream<JavaAccess<?>> pure =
        CLASSES.stream()
            .flatMap(type -> type.getAccessesFromSelf().stream())
            .filter(ArchitectureTest::isInPureCode);
    assertThat(effects(pure)).isEmpty();
  }

  @Test
  void indirectEffectsAreFound() {
    assertThat(effects(CLASSES.get(ShowStatus.class).getAccessesFromSelf().stream()))
        .anyMatch(effect -> effect.contains("RemoteScripts"));
  }

  private static boolean isInPureCode(JavaAccess<?> access) {
    JavaClass type = access.getOriginOwner();
    String method = access.getOrigin().getName();
    return type.isAssignableTo(Feature.class)
        ? method.matches("paths|validate|warnings|tasks|assess")
            || (method.equals("files") && access.isDeclaredInLambda())
        : isInDomain(type)
            && type.getSimpleName()
                .matches(
                    "Planner|ChangeGuard|UpgradePath|Preflight|AssessStatus|Plan(Adoption|Charts|Drill|Encryption|Recovery|Renewal|Restore|Rotation)");
  }

  /**
   * Follows {@code calls} through the core and the features, and describes those that leave the
   * process.
   */
  private static Set<String> effects(Stream<JavaAccess<?>> calls) {
    Pattern effect =
        Pattern.compile(
            String.join(
                "|",
                "^dev.mainstay.ssh.Hosts?[.]",
                "^java.lang.(System|Process)",
                "^java.nio.file.Files",
                "^java.net.(http|Socket)",
                "^java.time.(Clock|\\w+.now)",
                "AddonSupply[.]",
                "SecretSource.reveal",
                "YamlText.read"));
    Set<String> found = new TreeSet<>();
    Set<JavaCodeUnit> visited = new HashSet<>();
    Deque<JavaAccess<?>> open = calls.collect(Collectors.toCollection(ArrayDeque::new));
    while (!open.isEmpty()) {
      JavaAccess<?> call = open.pop();
      if (effect.matcher(call.getTarget().getFullName()).find()) {
        found.add(call.getDescription());
      } else if (isInDomain(call.getTargetOwner())
          && call.getTarget().resolveMember().orElse(null) instanceof JavaCodeUnit target
          && visited.add(target)) {
        open.addAll(target.getAccessesFromSelf());
      }
    }
    return found;
  }

  @Test
  void allModulesWereRead() {
    assertThat(CLASSES.contain(Main.class)).isTrue();
    assertThat(CLASSES.size()).isGreaterThan(200);
  }

  @Test
  void everyReasonDeclaresWhenAutopilotMayRunIt() {
    assertThat(CLASSES.get(Reason.class).getAllSubclasses())
        .isNotEmpty()
        .allMatch(reason -> reason.isAssignableTo(ClusterReason.class));
  }

  /** {@code PendingRepairsTest} covers the tasks that the status runs itself. */
  @Test
  void theStatusCanReportEveryCodeThatATaskNames() {
    Stream<JavaAccess<?>> checks =
        CLASSES.stream()
            .flatMap(type -> type.getAccessesFromSelf().stream())
            .filter(access ->
                access.getOriginOwner().isAssignableTo(Feature.class)
                    ? access.getOrigin().getName().matches("assess|probe|statusProbe")
                    : access.getOriginOwner().isAssignableTo(StatusProbe.class)
                        || access.getOriginOwner().isEquivalentTo(ShowStatus.class));
    Set<String> visited = new HashSet<>();
    Deque<JavaAccess<?>> open = checks.collect(Collectors.toCollection(ArrayDeque::new));
    while (!open.isEmpty()) {
      JavaAccess<?> access = open.pop();
      // A task only names its codes.
      if (!access.getName().matches("tasks?")
          && visited.add(access.getTarget().getFullName())
          && isInDomain(access.getTargetOwner())
          && access.getTarget().resolveMember().orElse(null) instanceof JavaCodeUnit target) {
        open.addAll(target.getAccessesFromSelf());
      }
    }
    assertThat(
            Features.tasks().stream()
                .flatMap(task -> task.statusCodes().stream())
                .map(code -> code.getClass().getName() + "." + code.name())
                .filter(code -> !visited.contains(code))
                .distinct())
        .isEmpty();
  }

  /** Otherwise, a failing backup would stop autopilot's maintenance. */
  @Test
  void everyCodeOfTheVolumesSaysThatItConcernsThem() {
    assertThat(
            CLASSES.get(ErrorCode.class).getAllSubclasses().stream()
                .filter(type ->
                    type.isEnum()
                        && type.getPackageName().startsWith("dev.mainstay.features.volumes"))
                .flatMap(type -> Stream.of(type.reflect().getEnumConstants()))
                .map(ErrorCode.class::cast))
        .isNotEmpty()
        .allMatch(ErrorCode::concernsOnlyWorkloads);
  }
}
