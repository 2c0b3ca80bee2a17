package dev.mainstay.operations;

import dev.mainstay.cluster.access.Credentials;
import dev.mainstay.cluster.access.Kubeconfig;
import dev.mainstay.cluster.access.KubeconfigFile;
import dev.mainstay.cluster.access.OpenEndpoint;
import dev.mainstay.cluster.access.ProcessMark;
import dev.mainstay.cluster.access.SignUser;
import dev.mainstay.endpoint.Change;
import dev.mainstay.endpoint.Endpoint;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.ssh.Hosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Serves an API endpoint on this machine that fails over between masters, together with a temporary
 * kubeconfig. The kubeconfig contains a private key, so it is removed afterwards. If the process is
 * killed, the next connection removes it.
 */
public record ConnectOperation(ManagedCluster cluster, Request request) {
  private static final String KUBECONFIG = ".yaml";

  /** The suffix of a file that records where a kubeconfig was merged. */
  private static final String MERGED = ".merged";

  /**
   * What to connect.
   *
   * @param user empty for the administrator
   * @param mergeInto a kubeconfig that has a context for this connection while it is open
   */
  public record Request(
      Optional<SignUser.Wish> user,
      OpenEndpoint.Wish endpoint,
      Optional<KubeconfigFile> mergeInto,
      KubeconfigFile.Manner manner) {}

  /** An open endpoint, and the kubeconfig in {@code file} that points to it. */
  public record Connection(
      Endpoint endpoint, Credentials credentials, Kubeconfig kubeconfig, Path file) {
    public String address() {
      return "https://127.0.0.1:" + endpoint.port();
    }
  }

  /** The front end of a connection. */
  public interface Listener {
    /**
     * The endpoint is open. Files are written next, so the thread must not be interrupted from now
     * on.
     */
    void opened(Credentials credentials) throws InterruptedException;

    /** Uses the connection, which is closed when this method returns. */
    void serve(Connection connection) throws InterruptedException;

    /** The state of a master has changed. */
    void changed(Change change);

    void note(Message message);
  }

  public void run(Listener listener) throws InterruptedException {
    request.mergeInto().ifPresent(file -> file.check(request.manner()));
    ClusterSpec spec = cluster.spec();
    try (Hosts hosts = cluster.connect()) {
      Credentials credentials = KubeconfigOperation.credentials(hosts, spec, request.user());
      try (Endpoint endpoint =
          new OpenEndpoint(hosts).open(spec, credentials, request.endpoint(), listener::changed)) {
        listener.opened(credentials);
        Kubeconfig kubeconfig = OpenEndpoint.kubeconfig(spec, credentials, endpoint);
        Path directory = cluster.home().connections();
        removeLeftovers(directory, listener::note);
        Path file = directory.resolve(ProcessMark.ofThisProcess() + KUBECONFIG);
        KubeconfigFile.lay(file, kubeconfig.text());
        try {
          mergeAndServe(new Connection(endpoint, credentials, kubeconfig, file), listener);
        } finally {
          remove(file);
        }
      }
    }
  }

  private void mergeAndServe(Connection connection, Listener listener) throws InterruptedException {
    if (request.mergeInto().isEmpty()) {
      listener.serve(connection);
      return;
    }
    KubeconfigFile target = request.mergeInto().get();
    // recorded before merging, so that the entries are found again whenever the process is killed
    Path record = connection.file().resolveSibling(ProcessMark.ofThisProcess() + MERGED);
    KubeconfigFile.lay(record, target.path().toString());
    try {
      target.merge(connection.kubeconfig(), request.manner());
    } catch (Failure.Refused nothingMerged) {
      remove(record);
      throw nothingMerged;
    }
    try {
      listener.serve(connection);
    } finally {
      target.takeOut(connection.kubeconfig());
      remove(record);
    }
  }

  /** Removes what killed processes of this machine left behind. */
  static void removeLeftovers(Path directory, Consumer<Message> notes) throws InterruptedException {
    if (!Files.isDirectory(directory)) {
      return;
    }
    List<Path> files;
    try (Stream<Path> all = Files.list(directory)) {
      files = all.toList();
    } catch (IOException broken) {
      throw new Failure.Failed(
          GeneralError.LOCAL_IO,
          "cannot read " + directory + ": " + FileErrors.reason(broken),
          "Check the owner and permissions of the directory.");
    }
    for (Path file : files) {
      if (isLeftover(file, KUBECONFIG)) {
        remove(file);
      } else if (isLeftover(file, MERGED)) {
        unmerge(file, notes);
      }
    }
  }

  private static boolean isLeftover(Path file, String suffix) {
    String name = file.getFileName().toString();
    return name.endsWith(suffix)
        && ProcessMark.parse(name.substring(0, name.length() - suffix.length()))
            .filter(ProcessMark::hasEnded)
            .isPresent();
  }

  /** If the user's kubeconfig cannot be written now, the next connection tries again. */
  private static void unmerge(Path record, Consumer<Message> notes) throws InterruptedException {
    try {
      new KubeconfigFile(Path.of(Files.readString(record))).takeOutEnded();
      remove(record);
    } catch (IOException broken) {
      notes.accept(
          Message.report(
              "cannot read " + record + ": " + FileErrors.reason(broken),
              "",
              GeneralError.LOCAL_IO));
    } catch (Failure failure) {
      notes.accept(failure.report());
    }
  }

  private static void remove(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException broken) {
      throw new Failure.Failed(
          GeneralError.LOCAL_IO,
          "cannot remove " + file + ": " + FileErrors.reason(broken),
          "Delete the file yourself, because it may contain a private key.");
    }
  }
}
