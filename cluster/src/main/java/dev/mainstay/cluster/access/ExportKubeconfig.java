package dev.mainstay.cluster.access;

import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Creates a kubeconfig for use outside the cluster. */
public record ExportKubeconfig(Hosts hosts) {
  /** What reading one may take on a disk that is busy; another master answers sooner. */
  private static final Duration A_FILE = Duration.ofSeconds(5);

  /**
   * The credentials of kubeadm's administrator, from the first master that gives its admin.conf.
   *
   * @throws Failure.Unreachable if no master can be reached
   * @throws Failure.Failed if none that can be reached gives it
   */
  public Credentials administrator(ClusterSpec spec) throws InterruptedException {
    return administrator(spec.masters());
  }

  /** The same from one of {@code masters}, which must not be empty. */
  public Credentials administrator(List<NodeSpec> masters) throws InterruptedException {
    List<Failure> failures = new ArrayList<>();
    for (NodeSpec master : masters) {
      try {
        return credentials(
            master,
            new RemoteScripts(hosts)
                .read(master, "reading admin.conf", "access/admin-conf", List.of(), A_FILE));
      } catch (Failure failure) {
        failures.add(failure);
      }
    }
    throw RemoteScripts.noMaster(
        AccessError.ADMIN_CONF_UNAVAILABLE, "admin.conf could not be read on any master", failures);
  }

  /** A kubeconfig with {@code credentials}. {@link Kubeconfig} chooses its current context. */
  public static Kubeconfig export(ClusterSpec spec, Credentials credentials) {
    return Kubeconfig.overMasters(spec, credentials);
  }

  private static Credentials credentials(NodeSpec master, String adminConf) {
    return new Credentials(
        Optional.empty(),
        master.name(),
        field(master, adminConf, "certificate-authority-data"),
        field(master, adminConf, "client-certificate-data"),
        Secret.of(field(master, adminConf, "client-key-data")));
  }

  private static String field(NodeSpec master, String kubeconfig, String name) {
    Matcher matcher =
        Pattern.compile("^ *" + Pattern.quote(name) + ": (\\S+)$", Pattern.MULTILINE)
            .matcher(kubeconfig);
    if (!matcher.find()) {
      throw new Failure.Failed(
          AccessError.CREDENTIALS_INVALID,
          "%s (%s): admin.conf has no %s".formatted(master.name(), master.address(), name),
          "Check /etc/kubernetes/admin.conf on that master. The certificates and the key must be"
              + " embedded in that file.");
    }
    return matcher.group(1);
  }
}
