package dev.mainstay.playground;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Checks that this machine can run a new playground, and then builds its root file system in the
 * background. The caller can get the bundle meanwhile.
 */
public final class MachinePreparation implements AutoCloseable {
  private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
  private final Future<?> build;

  MachinePreparation(PlaygroundHome home, PlaygroundSpec spec, PlaygroundProgress progress) {
    Preflight.machine(spec, progress);
    tryKernelFeatures(home.state());
    Preflight.raiseLimits();
    Preflight.room(home.state(), spec.hosts().size(), PlaygroundProgress.SILENT);
    RootFileSystems cache = new RootFileSystems(home.rootFileSystems());
    build = executor.submit(() -> cache.provide(spec.options(), progress));
  }

  private static void tryKernelFeatures(Path state) {
    Path directory;
    try {
      directory = Files.createTempDirectory(Files.createDirectories(state), ".probe");
    } catch (IOException e) {
      throw PlaygroundException.ofFile(
          "cannot write to " + state, "Check the permissions and the free disk space.", e);
    }
    try {
      List<String> command =
          new ArrayList<>(List.of("unshare", "--mount", "--net", "--pid", "--fork"));
      command.addAll(Resources.script("probe", directory.toString()));
      Captured probe = Command.run(command);
      if (probe.exit() != 0) {
        throw new PlaygroundException(
            PlaygroundError.PLAYGROUND_MACHINE_UNSUPPORTED,
            "this machine cannot run playground hosts: " + probe.stderr().strip(),
            "Use a physical or virtual machine. A container must be privileged, and XDG_DATA_HOME"
                + " must be on a volume.");
      }
    } finally {
      Mounts.deleteTree(directory);
    }
    ControlGroups groups = ControlGroups.of("probe" + ProcessHandle.current().pid());
    groups.make(0);
    groups.clear();
  }

  /** Waits for the root file system, and throws the failure of its build. */
  public void await() throws InterruptedException {
    try {
      build.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof PlaygroundException failure
          ? failure
          : new IllegalStateException(e.getCause());
    }
  }

  /** Stops the build if it is still running. */
  @Override
  public void close() {
    build.cancel(true);
    executor.close();
  }
}
