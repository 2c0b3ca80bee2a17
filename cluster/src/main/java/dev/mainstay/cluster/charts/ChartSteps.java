package dev.mainstay.cluster.charts;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.objects.HiddenValues;
import dev.mainstay.cluster.objects.KubeObject;
import dev.mainstay.cluster.objects.LiveObjects;
import dev.mainstay.cluster.objects.Manifests;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.ControlPlane;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.Stdin;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs Helm on a ready master. No failure uninstalls or rolls back a release: its old pods keep
 * running, and the next apply tries again.
 */
public final class ChartSteps {
  private static final Duration MARGIN = Duration.ofMinutes(5);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(15);

  private static final Message NOT_ROLLED_BACK =
      Message.of(
          "Mainstay did not roll back or uninstall the add-on. Correct the cause, then run %s"
              + " again. If the add-on only needs more time, raise its `timeout`.",
          mainstay("apply"));

  private final RemoteScripts remote;
  private final ControlPlane controlPlane;

  public ChartSteps(RemoteScripts remote, ControlPlane controlPlane) {
    this.remote = remote;
    this.controlPlane = controlPlane;
  }

  /** Runs {@code action}. Returns false if it had nothing to do. */
  public boolean run(Action.OfCharts action, Progress progress) throws InterruptedException {
    OnMaster master = new OnMaster(controlPlane.readyMaster(), progress);
    return switch ((ChartAction) action) {
      case ChartAction.Install install -> master.install(install);
      case ChartAction.Restore restore -> master.restore(restore.wanted);
      case ChartAction.Remove remove -> master.remove(remove.release());
    };
  }

  /**
   * One run of a script that calls Helm.
   *
   * @param arguments those after the ones that the prelude reads
   * @param files their content in base64, by name
   * @param objects those whose pods and events may explain a failure
   */
  private record HelmRun(
      String script,
      String doing,
      boolean isAwaited,
      List<String> arguments,
      Map<String, String> files,
      List<KubeObject> objects,
      HiddenValues hidden,
      Message advice) {}

  /** The work of one step. */
  private final class OnMaster {
    private final NodeSpec master;
    private final ChartQueries queries;
    private final Progress progress;

    OnMaster(NodeSpec master, Progress progress) {
      this.master = master;
      this.queries = new ChartQueries(remote, master);
      this.progress = progress;
    }

    boolean install(ChartAction.Install install) throws InterruptedException {
      WantedRelease wanted = install.wanted;
      Duration timeout = wanted.addon().timeout();
      Optional<Release> before = current(wanted.name(), timeout);
      if (before.filter(Release::isPending).isPresent()) {
        replace(before.get().latest().markedFailed());
      }
      List<KubeObject> old = before.map(Release::objects).orElse(List.of());
      Map<String, String> files = new LinkedHashMap<>();
      files.put("chart.tgz", install.rendered.archive());
      Stream.concat(wanted.values().stream(), Stream.of(wanted.secretValues()))
          .forEach(values -> files.put("values-" + files.size(), base64(values)));
      files.put("prerequisites", base64(Manifests.join(install.prerequisites)));
      files.put(
          "crds",
          references(
              install.prerequisites.stream().filter(object -> object.id().isCrd()).toList()));
      files.put("kept", references(toProtect(wanted.name(), old)));
      List<String> prerequisites =
          install.rendered.prerequisites().stream()
              .map(KubeObject::id)
              .filter(id -> id.isCrd() || id.is("", "Namespace"))
              .map(id -> id.kind() + "/" + id.name())
              .toList();
      files.put("finished", base64(Revision.finished(wanted.inputs(), prerequisites)));
      helm(
          wanted.name(),
          timeout,
          new HelmRun(
              "charts/install",
              before.isPresent() ? "upgrading" : "installing",
              wanted.addon().isAwaited(),
              List.of(
                  wanted.secretPaths(),
                  PlanInstall.fieldManager(wanted.addon()),
                  String.valueOf(install.adopts)),
              files,
              Stream.concat(install.rendered.objects().stream(), install.rendered.hooks().stream())
                  .toList(),
              wanted.hidden(before.map(Release::revisions).orElse(List.of())),
              NOT_ROLLED_BACK));
      if (before.filter(release -> !release.isDeployed()).isPresent()) {
        deleteLeftovers(wanted.name(), old);
      }
      return true;
    }

    boolean restore(WantedRelease wanted) throws InterruptedException {
      Release release =
          current(wanted.name(), wanted.addon().timeout())
              .filter(
                  found -> found.isDeployed() && found.latest().inputs().equals(wanted.inputs()))
              .orElseThrow(() ->
                  new Failure.Failed(
                      ChartError.ADDON_FAILED,
                      "the Helm release " + wanted.name() + " was changed after the plan was made",
                      "Run the same command again."));
      Revision revision = release.latest();
      helm(
          wanted.name(),
          wanted.addon().timeout(),
          new HelmRun(
              "charts/restore",
              "restoring",
              wanted.addon().isAwaited(),
              List.of(String.valueOf(revision.number())),
              Map.of(
                  "finished", base64(Revision.finished(wanted.inputs(), revision.prerequisites()))),
              release.objects(),
              wanted.hidden(List.of()),
              NOT_ROLLED_BACK));
      return true;
    }

    /**
     * Helm deletes what the latest revision lists, so that list is first reduced to what may go.
     */
    boolean remove(ReleaseName name) throws InterruptedException {
      Optional<Release> release = current(name, AddonSpec.DEFAULT_TIMEOUT);
      if (release.isEmpty()) {
        return false;
      }
      List<KubeObject> deleted = deletable(name, release.get().objects());
      replace(release.get().latest().withObjects(deleted));
      helm(
          name,
          AddonSpec.DEFAULT_TIMEOUT,
          new HelmRun(
              "charts/uninstall",
              "removing",
              true,
              List.of(),
              Map.of(),
              Stream.concat(deleted.stream(), release.get().latest().deleteHooks().stream())
                  .toList(),
              new HiddenValues(List.of()),
              Message.of(
                  "Some of its objects may remain. Check for a failed delete hook, and for"
                      + " finalizers that block the deletion. Then run %s again.",
                  mainstay("apply --remove " + name.name()))));
      return true;
    }

    private Optional<Release> current(ReleaseName name, Duration timeout)
        throws InterruptedException {
      Optional<Release> release = queries.release(name, timeout.plus(MARGIN));
      if (release.filter(found -> !found.latest().isOurs()).isPresent()) {
        throw PlanInstall.foreignRelease(name);
      }
      return release;
    }

    /**
     * Helm compares only with the last deployed revision, and forgets what a failed one created.
     */
    private void deleteLeftovers(ReleaseName name, List<KubeObject> old)
        throws InterruptedException {
      List<KubeObject> now = queries.release(name, MARGIN).map(Release::objects).orElse(old);
      List<KubeObject> leftovers =
          deletable(
              name,
              old.stream()
                  .filter(object -> now.stream().noneMatch(other -> other.id().mayBe(object.id())))
                  .toList());
      if (!leftovers.isEmpty()) {
        remote.feed(
            master,
            "deleting the objects of a failed revision",
            "charts/delete",
            Secret.of(Manifests.references(leftovers)),
            List.of(),
            MARGIN);
      }
    }

    /** The existing objects among {@code old} that an upgrade must not delete. */
    private List<KubeObject> toProtect(ReleaseName name, List<KubeObject> old)
        throws InterruptedException {
      return existing(
          old,
          (object, live) ->
              KeptObjects.includes(object)
                  || ReleaseName.ownerOf(live).filter(owner -> !owner.equals(name)).isPresent());
    }

    private List<KubeObject> deletable(ReleaseName name, List<KubeObject> objects)
        throws InterruptedException {
      return existing(objects, (object, live) -> !KeptObjects.includes(object) && name.owns(live));
    }

    private List<KubeObject> existing(
        List<KubeObject> objects, BiPredicate<KubeObject, KubeObject> withLive)
        throws InterruptedException {
      if (objects.isEmpty()) {
        return objects;
      }
      LiveObjects live = queries.find(objects).objects();
      return objects.stream()
          .filter(
              object -> live.find(object).filter(found -> withLive.test(object, found)).isPresent())
          .toList();
    }

    private void replace(String secret) throws InterruptedException {
      remote.feed(
          master,
          "updating the record of a Helm release",
          "charts/replace-record",
          Secret.of(secret),
          List.of(),
          MARGIN);
    }

    private void helm(ReleaseName name, Duration timeout, HelmRun run) throws InterruptedException {
      // the digest of the input is on a command line, and must not allow guessing a secret value
      String input =
          "salt "
              + base64(UUID.randomUUID().toString())
              + "\n"
              + run.files().entrySet().stream()
                  .map(file -> file.getKey() + " " + file.getValue() + "\n")
                  .collect(Collectors.joining());
      List<String> arguments =
          new ArrayList<>(
              List.of(
                  HostFile.sha256(input),
                  name.namespace(),
                  name.name(),
                  timeout.toSeconds() + "s",
                  run.isAwaited() ? "watcher" : "hookOnly"));
      arguments.addAll(run.arguments());
      Thread reporter = Thread.startVirtualThread(() -> reportCauses(run));
      Output output;
      try {
        // the timeout applies to the hooks before, to the objects, and to the hooks after them
        output =
            remote.tryRun(
                master,
                run.script(),
                arguments,
                Stdin.of(Secret.of(input)),
                timeout.multipliedBy(3).plus(MARGIN));
      } finally {
        reporter.interrupt();
        reporter.join();
      }
      if (!output.isSuccess()) {
        List<String> lines = new ArrayList<>(causes(run));
        lines.add(HelmOutput.error(RemoteScripts.message(output, 40)));
        throw new Failure.Failed(
            ChartError.ADDON_FAILED,
            run.hidden()
                .redact(
                    "%s the add-on %s failed: %s"
                        .formatted(run.doing(), name.name(), String.join("\n", lines))),
            run.advice());
      }
    }

    private void reportCauses(HelmRun run) {
      try {
        while (true) {
          Thread.sleep(REPORT_INTERVAL);
          causes(run).stream()
              .findFirst()
              .ifPresent(cause -> progress.at(run.hidden().redact("waiting for " + cause)));
        }
      } catch (InterruptedException | CancellationException finished) {
        Thread.currentThread().interrupt();
      }
    }

    private List<String> causes(HelmRun run) throws InterruptedException {
      try {
        return Causes.of(run.objects(), queries.podsAndEvents(run.objects()));
      } catch (Failure unavailable) {
        return List.of();
      }
    }
  }

  private static String references(List<KubeObject> objects) {
    return base64(Manifests.references(objects));
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
