package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.MergeOptions;
import dev.mainstay.cli.options.Usage;
import dev.mainstay.cli.options.UserOptions;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.terminal.UntilStopped;
import dev.mainstay.cli.text.ConnectText;
import dev.mainstay.cluster.access.Credentials;
import dev.mainstay.cluster.access.KubeconfigFile;
import dev.mainstay.cluster.access.OpenEndpoint;
import dev.mainstay.endpoint.Change;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.operations.ConnectOperation;
import dev.mainstay.operations.json.AccessJson;
import dev.mainstay.operations.json.Json;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.ssh.Shell;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "connect",
    description =
        "Serve a Kubernetes API endpoint on 127.0.0.1 that fails over between masters, and write a"
            + " kubeconfig for it. The endpoint connects directly to each master whose port 6443 is"
            + " reachable, and through SSH to the other masters. It runs until you press Ctrl-C.")
public final class ConnectCommand extends ClusterCommand {
  @Option(
      names = "--ssh",
      description = "Always connect through SSH, even to masters that are directly reachable.")
  boolean ssh;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "Listen on this port of 127.0.0.1 (default: any free port).")
  @Nullable Integer port;

  @Mixin UserOptions user = new UserOptions();
  @Mixin MergeOptions merging = new MergeOptions();

  @Override
  public Integer call() throws InterruptedException {
    ConnectOperation.Request request =
        new ConnectOperation.Request(
            user.wish(),
            new OpenEndpoint.Wish(port(), ssh),
            merging.file(session()),
            merging.manner());
    ManagedCluster cluster = options.cluster();
    try (UntilStopped stop = new UntilStopped(terminal(), Thread.currentThread())) {
      try {
        new ConnectOperation(cluster, request).run(new View(cluster.spec().name(), request, stop));
      } catch (Failure failure) {
        if (stop.isAsked()) {
          // the process is exiting, so Main will not get to print it
          tell(failure.report());
          stop.endWith(failure.exitCode());
        }
        throw failure;
      }
      stop.endWith(ExitCode.DONE);
    }
    return ExitCode.DONE;
  }

  private int port() {
    if (port != null && (port < 1 || port > 65_535)) {
      throw Usage.error(
          "--port " + port + " is not a valid port",
          "Use a number from 1 to 65535, or omit the option to get a free port.");
    }
    return port == null ? 0 : port;
  }

  /** Prints the endpoint and the changes of its masters, and waits for Ctrl-C. */
  private final class View implements ConnectOperation.Listener {
    private final CountDownLatch announced = new CountDownLatch(1);
    private final ClusterName cluster;
    private final ConnectOperation.Request request;
    private final UntilStopped stop;

    View(ClusterName cluster, ConnectOperation.Request request, UntilStopped stop) {
      this.cluster = cluster;
      this.request = request;
      this.stop = stop;
    }

    @Override
    public void opened(Credentials credentials) throws InterruptedException {
      stop.serve();
      request
          .user()
          .ifPresent(
              wish -> UserOptions.tell(terminal().err(), credentials, wish, session().clock()));
    }

    @Override
    public void serve(ConnectOperation.Connection connection) throws InterruptedException {
      Optional<Path> mergedInto = request.mergeInto().map(KubeconfigFile::path);
      if (options.json()) {
        show(Json.line(AccessJson.of(connection, mergedInto)));
      } else {
        tell(ConnectText.opened(cluster, connection));
        mergedInto.ifPresent(file ->
            tell(
                "While this command runs, %s has the context %s."
                    .formatted(file, connection.kubeconfig().currentContext())));
        show("export KUBECONFIG=" + Shell.word(connection.file().toString()));
      }
      announced.countDown();
      if (!stop.await(
          connection.credentials().clientCertificate().left(session().clock().instant()))) {
        tell(
            "The certificate in "
                + connection.file()
                + " has expired. Restart this command to get a new one.");
        stop.await(ChronoUnit.FOREVER.getDuration());
      }
    }

    @Override
    public void changed(Change change) {
      try {
        announced.await();
      } catch (InterruptedException closed) {
        Thread.currentThread().interrupt();
        return;
      }
      if (options.json()) {
        show(Json.line(AccessJson.of(change, session().clock().instant())));
      } else {
        tell(ConnectText.changed(change));
      }
    }

    @Override
    public void note(Message message) {
      tell(message);
    }
  }
}
