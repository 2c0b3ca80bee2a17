package dev.mainstay.cli;

import dev.mainstay.cluster.changes.ApplyChanges;
import dev.mainstay.cluster.changes.Changes;
import dev.mainstay.cluster.changes.PlanChanges;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeName;
import dev.mainstay.ssh.Hosts;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** One apply as a command: what was wished, the question, the report. */
final class ApplyRun {
  // in the journal, for who resumes it
  private static final String REPLACED = "replaced";
  private static final String REBOOTED = "rebooted";
  private static final String REBOOT_REQUIRED = "rebootRequired";
  private static final String REMOVABLE = "removable";
  private static final String DRAIN_TIMEOUT = "drainTimeout";
  private static final String ONLY = "only";

  private static final int MOST_PLANS = 4;

  private final Session session;
  private final GlobalOptions options;
  private final PlanChanges.Wishes wishes;
  private final Set<NodeName> removable;
  private final List<String> only;

  ApplyRun(Session session, GlobalOptions options) {
    this(session, options, PlanChanges.Wishes.NONE, Set.of(), List.of());
  }

  private ApplyRun(
      Session session,
      GlobalOptions options,
      PlanChanges.Wishes wishes,
      Set<NodeName> removable,
      List<String> only) {
    this.session = session;
    this.options = options;
    this.wishes = wishes;
    this.removable = removable;
    this.only = List.copyOf(only);
  }

  /**
   * This run, which also does what the user wants beyond what the file says.
   *
   * @param removable nodes that may be taken out without asking
   * @param only the phases that it is confined to; none: all
   */
  ApplyRun wishing(PlanChanges.Wishes wishes, Set<NodeName> removable, List<String> only) {
    return new ApplyRun(session, options, wishes, removable, only);
  }

  /**
   * Goes on with a run, with all that was wished when it began.
   *
   * @param facts what its journal says
   * @throws Failure.Refused if it was none of apply
   */
  static ApplyRun resuming(Session session, GlobalOptions options, Map<String, String> facts) {
    if (!facts.containsKey(DRAIN_TIMEOUT)) {
      throw new Failure.Refused(
          "runs resume goes on with apply alone; the last run was \"%s\""
              .formatted(facts.getOrDefault("command", "?")),
          "nothing was changed. Go on with: "
              + facts.getOrDefault(PlanRun.GO_ON, "the command that began it, as it was given"));
    }
    return new ApplyRun(
        session,
        options,
        new PlanChanges.Wishes(
                names("--replace", facts.getOrDefault(REPLACED, "")),
                Duration.parse(facts.get(DRAIN_TIMEOUT)),
                names("--reboot", facts.getOrDefault(REBOOTED, "")))
            .rebooting(Boolean.parseBoolean(facts.get(REBOOT_REQUIRED))),
        names("--remove", facts.getOrDefault(REMOVABLE, "")),
        WishOptions.phases(parts(facts.getOrDefault(ONLY, ""))));
  }

  private static Set<NodeName> names(String option, String words) {
    return WishOptions.names(option, parts(words));
  }

  private static List<String> parts(String words) {
    return words.isEmpty() ? List.of() : List.of(words.split(" ", -1));
  }

  private static String words(Set<NodeName> names) {
    return names.stream().sorted().map(NodeName::value).collect(Collectors.joining(" "));
  }

  private Map<String, String> wished() {
    return Map.of(
        REPLACED,
        words(wishes.replaced()),
        REBOOTED,
        words(wishes.rebooted()),
        REBOOT_REQUIRED,
        String.valueOf(wishes.rebootsRequired()),
        REMOVABLE,
        words(removable),
        DRAIN_TIMEOUT,
        wishes.drainTimeout().toString(),
        ONLY,
        String.join(" ", only));
  }

  /** The command line that wishes the same. */
  private String goOn() {
    StringBuilder line = new StringBuilder("mainstay apply");
    wishes.replaced().stream().sorted().forEach(name -> line.append(" --replace ").append(name));
    wishes.rebooted().stream().sorted().forEach(name -> line.append(" --reboot ").append(name));
    if (wishes.rebootsRequired()) {
      line.append(" --reboot-required");
    }
    removable.stream().sorted().forEach(name -> line.append(" --remove ").append(name));
    only.forEach(phase -> line.append(" --only ").append(phase));
    if (!wishes.drainTimeout().equals(PlanChanges.Wishes.NONE.drainTimeout())) {
      line.append(" --drain-timeout ").append(GoDuration.text(wishes.drainTimeout()));
    }
    return line.toString();
  }

  /**
   * Runs it and prints the result. A cluster that is several minors behind the file gets one after
   * the other, each by a plan of its own.
   *
   * @param command how the run is called in the journal
   * @return the exit code
   */
  int run(String command) throws InterruptedException {
    return run(command, new OneDocument());
  }

  /** The same; {@code document} has the result of what went before it. */
  int run(String command, OneDocument document) throws InterruptedException {
    ClusterSpec spec = options.spec(session);
    StopSignal interrupted = new StopSignal();
    // the process ends once the result is printed
    try (OnInterrupt _ = new OnInterrupt(interrupted, () -> {}, PlanRun.LONGEST_STEP)) {
      return run(spec, command, document, interrupted);
    }
  }

  private int run(ClusterSpec spec, String command, OneDocument document, StopSignal interrupted)
      throws InterruptedException {
    try {
      Reached reached = plan(spec, command, document, interrupted);
      // who was replaced or taken out is so
      ApplyRun rest =
          new ApplyRun(
              session,
              options,
              new PlanChanges.Wishes(Set.of(), wishes.drainTimeout(), wishes.rebooted())
                  .rebooting(wishes.rebootsRequired()),
              Set.of(),
              only);
      boolean stays = false;
      while (reached.isDone()
          && !interrupted.isRequested()
          && only.isEmpty()
          && reached.version().compareTo(spec.kubernetes()) < 0) {
        KubernetesVersion before = reached.version();
        reached = rest.plan(spec, command, document, interrupted);
        // a version that an earlier run began may be finished first
        if (reached.version().compareTo(before) < (stays ? 1 : 0)) {
          throw new IllegalStateException("the cluster stays at " + before);
        }
        stays = reached.version().equals(before);
      }
      return reached.code();
    } finally {
      document.ifPresent(whole -> session.terminal().out().println(Json.text(whole)));
    }
  }

  /**
   * What a plan came to.
   *
   * @param isDone whether all of it is done, though there may be hosts that did not answer
   * @param version the one that its nodes have by then
   * @param remaining what to plan next, if the plan succeeded and was partial
   */
  private record Reached(
      int code,
      boolean isDone,
      KubernetesVersion version,
      Optional<ApplyChanges.Request> remaining) {}

  /** Plans and runs; after a partial plan again, so that success means that nothing is left. */
  private Reached plan(
      ClusterSpec spec, String command, OneDocument document, StopSignal interrupted)
      throws InterruptedException {
    Reached reached = planOnce(spec, command, document, false);
    for (int plans = 1; reached.remaining().isPresent(); plans++) {
      if (interrupted.isRequested()) {
        return new Reached(ExitCode.INTERRUPTED, false, reached.version(), Optional.empty());
      }
      if (plans == MOST_PLANS) {
        throw new Failure.Failed(
            "the cluster still needs repairs, or its API is down again, after " + plans + " plans",
            "mainstay status shows the cause; then run mainstay apply again");
      }
      ApplyChanges.Request rest = reached.remaining().get();
      reached =
          wishing(rest.wishes(), rest.removable(), only).planOnce(spec, command, document, true);
    }
    return reached;
  }

  private Reached planOnce(
      ClusterSpec spec, String command, OneDocument document, boolean followsPartial)
      throws InterruptedException {
    boolean planIsShown = !options.yes && session.terminal().interactive();
    PlanChanges.BundleSource bundle = BundleSupply.of(session, options, spec)::forApply;
    try (Hosts hosts = options.hosts(session, spec, wishes.replaced());
        ApplyChanges.Run apply =
            new ApplyChanges(hosts, options.home(session, spec), session.owner(), session.clock())
                .begin(
                    spec, bundle, new ApplyChanges.Request(wishes, removable, planIsShown, only))) {
      PrintStream err = session.terminal().err();
      options.shown(apply.changes().warnings()).forEach(err::println);
      apply
          .unknown()
          .forEach(name -> err.println(name + " is neither in the file nor in the cluster"));
      ClusterSpec next = apply.changes().spec();
      if (followsPartial
          && apply.changes().plan().isEmpty()
          && apply.changes().unreachable().isEmpty()) {
        err.println(words(command, apply.changes()).done());
        return new Reached(ExitCode.DONE, true, next.kubernetes(), Optional.empty());
      }
      AtomicBoolean isDone = new AtomicBoolean(apply.changes().plan().isEmpty());
      int code =
          new PlanRun(
                  session, options, next, words(command, apply.changes()), wished(), document::add)
              .run(
                  apply.changes().plan(),
                  apply.changes().unreachable().values(),
                  apply.stop(),
                  (listeners, _) -> {
                    ApplyChanges.Result result = apply.carryOut(listeners);
                    isDone.set(result.isDone());
                    return result;
                  });
      boolean goesOn = isDone.get() && only.isEmpty() && apply.changes().isPartial();
      return new Reached(
          code,
          isDone.get(),
          next.kubernetes(),
          goesOn ? Optional.of(apply.remaining()) : Optional.empty());
    }
  }

  private PlanRun.Words words(String command, Changes changes) {
    return new PlanRun.Words(
        command,
        PlanText.nothing(changes, only),
        "Apply this plan?",
        only.isEmpty()
            ? (changes.isPartial()
                    ? "planning the remaining changes"
                    : "the cluster is what the file says. Its endpoint on every node: https://"
                        + changes.spec().endpoint())
                + (changes.movesMasters()
                    ? "\nmasters have new addresses, also for you: mainstay kubeconfig --merge"
                    : "")
            : "done, and nothing else: mainstay plan shows what is left",
        goOn());
  }
}
