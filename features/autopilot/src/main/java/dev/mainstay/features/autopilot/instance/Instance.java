package dev.mainstay.features.autopilot.instance;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.AddonCache;
import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import dev.mainstay.model.NameResolver;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.References;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The files of autopilot on a master. It reads the user's cluster file unchanged, but finds the
 * files and the secrets that it names among the copies, and logs in with the master's own key.
 */
public record Instance(Path directory) implements References {
  static final String DIRECTORY = "/var/lib/mainstay/instance";
  static final String CONFIG = "config";
  static final String CLUSTER_FILE = "cluster.yaml";
  static final String LOGINS = "logins.json";
  static final String SUDO_PASSWORD = "sudo-password";

  /**
   * How a master reaches a machine that the cluster file lists. {@code address} is empty unless the
   * file has a name.
   */
  record Login(String user, int port, String hostKey, String address) {}

  /** The logins by the name of their machine. */
  record Logins(Map<String, Login> machines) {
    static Logins parse(String json) {
      return LogbookStore.parse(json, Logins.class).orElse(new Logins(Map.of()));
    }
  }

  /** Present if {@code clusterFile} is the one of this master's instance. */
  public static Optional<Instance> of(Path clusterFile) {
    return Optional.of(new Instance(Path.of(DIRECTORY)))
        .filter(instance -> clusterFile.equals(instance.directory.resolve(CLUSTER_FILE)));
  }

  /**
   * The copy of a file within {@link #CONFIG}. The stored configuration has the last part of its
   * name.
   */
  static String copyOf(String written) {
    return "files/"
        + AddonCache.Key.digest(written)
        + "/"
        + written
            .replaceFirst("/+$", "")
            .replaceFirst(".*/", "")
            .replaceFirst("^[.~]*$", "directory");
  }

  static String copyOfVariable(String name) {
    return "variables/" + name;
  }

  private Path config(String name) {
    return directory.resolve(CONFIG).resolve(name);
  }

  @Override
  public Path file(String path) {
    return config(copyOf(path));
  }

  @Override
  public Path sshKey(String path) {
    return directory.resolve("id_ed25519");
  }

  @Override
  public SecretSource secretFile(String path) {
    return new SecretSource.FromFile(file(path));
  }

  @Override
  public SecretSource secretVariable(String name) {
    return new SecretSource.Supplied(
        new SecretSource.FromEnvironment(name), name, read(config(copyOfVariable(name))));
  }

  public Optional<Secret> sudoPassword() {
    return read(config(SUDO_PASSWORD)).map(Secret::of);
  }

  private static Optional<String> read(Path file) {
    try {
      return Optional.of(Files.readString(file));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException unreadable) {
      throw new Failure.Failed(
          GeneralError.LOCAL_IO,
          "cannot read " + file + ": " + FileErrors.reason(unreadable),
          Message.of("Run %s to install autopilot again.", mainstay("apply")));
    }
  }

  private Map<String, Login> logins() {
    return Logins.parse(read(config(LOGINS)).orElse("")).machines();
  }

  /** This master's own copy of the logbook. */
  public Optional<Logbook> logbook() {
    return read(Path.of(LogbookStore.PATH))
        .flatMap(json -> LogbookStore.parse(json, Logbook.class));
  }

  /**
   * A name that only the control machine knows, such as an alias in ssh_config, keeps its last
   * address.
   */
  public Map<NodeName, NameResolver.Answer> resolve(
      ClusterName cluster, List<NameResolver.Query> queries) {
    Map<NodeName, NameResolver.Answer> answers =
        new HashMap<>(NameResolver.SYSTEM.resolve(cluster, queries));
    Map<String, Login> logins = logins();
    answers.replaceAll((node, answer) -> {
      List<Address> found =
          answer.addresses().stream().filter(address -> !address.isLoopback()).toList();
      return NameResolver.Answer.of(
          found.isEmpty()
              ? Optional.ofNullable(logins.get(node.value()))
                  .flatMap(login -> Address.parse(login.address()))
                  .stream()
                  .toList()
              : found);
    });
    return answers;
  }

  /** {@code transport} with the logins of this master. */
  public Hosts connect(Hosts transport) {
    return new MasterHosts(
        transport,
        sshKey(""),
        logins(),
        read(directory.resolve("masters.pub")).orElse("").lines().toList());
  }
}
