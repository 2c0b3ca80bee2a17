package dev.mainstay.operations;

import dev.mainstay.cluster.access.Credentials;
import dev.mainstay.cluster.access.ExportKubeconfig;
import dev.mainstay.cluster.access.Kubeconfig;
import dev.mainstay.cluster.access.KubeconfigFile;
import dev.mainstay.cluster.access.SignUser;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.ssh.Hosts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Issues a kubeconfig, and writes it to a file without overwriting anything that is not ours. */
public final class KubeconfigOperation {
  /** The first line of a file that may be overwritten. It is a stored format. */
  private static final String MARK = "# Written by mainstay kubeconfig\n";

  private final ManagedCluster cluster;
  private final Optional<SignUser.Wish> user;

  /** Without a {@code user}, the kubeconfig has the administrator's credentials. */
  public KubeconfigOperation(ManagedCluster cluster, Optional<SignUser.Wish> user) {
    this.cluster = cluster;
    this.user = user;
  }

  /** A kubeconfig and the credentials in it. */
  public record Issued(Kubeconfig kubeconfig, Credentials credentials) {
    public String text() {
      return MARK + kubeconfig.text();
    }
  }

  /** A kubeconfig and what merging it changed. */
  public record Merged(Issued issued, KubeconfigFile.Merged result) {}

  public Issued issue() throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      Credentials credentials = credentials(hosts, cluster.spec(), user);
      return new Issued(ExportKubeconfig.export(cluster.spec(), credentials), credentials);
    }
  }

  /**
   * Writes the kubeconfig to {@code file} with mode 0600.
   *
   * @throws Failure.Refused if the file has content that Mainstay did not write for this cluster
   */
  public Issued writeTo(Path file) throws InterruptedException {
    refuseForeign(file, cluster.spec());
    if (!Files.isWritable(file.toAbsolutePath().normalize().resolveSibling("."))) {
      throw new Failure.Failed(
          GeneralError.LOCAL_IO,
          "cannot write " + file + ": its directory does not exist or is not writable",
          "Create the directory or make it writable, or choose another file with `--out`.");
    }
    Issued issued = issue();
    write(file, issued.kubeconfig());
    return issued;
  }

  /** Merges the kubeconfig into {@code file}, which is checked before any host is contacted. */
  public Merged mergeInto(KubeconfigFile file, KubeconfigFile.Manner manner)
      throws InterruptedException {
    file.check(manner);
    Issued issued = issue();
    return new Merged(issued, file.merge(issued.kubeconfig(), manner));
  }

  static Credentials credentials(Hosts hosts, ClusterSpec spec, Optional<SignUser.Wish> user)
      throws InterruptedException {
    return user.isPresent()
        ? new SignUser(hosts, new SecureRandom()).sign(spec, user.get())
        : new ExportKubeconfig(hosts).administrator(spec);
  }

  /** Another cluster with the same name can be recognized only now, by its CA. */
  static void write(Path file, Kubeconfig kubeconfig) {
    List<String> others = new KubeconfigFile(file).ofNamesake(kubeconfig);
    if (!others.isEmpty()) {
      throw new Failure.Refused(
          OperationError.KUBECONFIG_NOT_OURS,
          "%s was not changed, because it belongs to another cluster with the same name:\n%s"
              .formatted(file, String.join("\n", others)),
          "Choose another file with `--out`. If the other cluster's kubeconfig is no longer needed,"
              + " delete the file and run the same command again.");
    }
    KubeconfigFile.lay(file, MARK + kubeconfig.text());
  }

  private static void refuseForeign(Path file, ClusterSpec spec) {
    if (!Files.exists(file)) {
      return;
    }
    String advice =
        "Choose another file with `--out`, or merge into the existing file with `--merge --into "
            + file
            + "`.";
    if (!hasMark(file)) {
      throw new Failure.Refused(
          OperationError.KUBECONFIG_NOT_OURS,
          file + " was not changed, because Mainstay did not write it",
          advice);
    }
    // the mark is a comment, so it survives when other tools add entries
    List<String> foreign = new KubeconfigFile(file).foreign(spec.name());
    if (!foreign.isEmpty()) {
      throw new Failure.Refused(
          OperationError.KUBECONFIG_NOT_OURS,
          "%s was not changed, because it has entries that Mainstay did not write for cluster %s:\n%s"
              .formatted(file, spec.name(), String.join("\n", foreign)),
          advice);
    }
  }

  private static boolean hasMark(Path file) {
    byte[] mark = MARK.getBytes(StandardCharsets.UTF_8);
    try (InputStream in = Files.newInputStream(file)) {
      return Arrays.equals(in.readNBytes(mark.length), mark);
    } catch (IOException unreadable) {
      return false;
    }
  }
}
