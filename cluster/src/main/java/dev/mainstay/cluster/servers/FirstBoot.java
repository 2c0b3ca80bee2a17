package dev.mainstay.cluster.servers;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.providers.Backoff;
import dev.mainstay.cluster.providers.Server;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.SshError;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces the host key from the user data with one that never leaves the server. The labels record
 * each stage, so any run can resume it.
 *
 * @param connect opens new connections, because only a new one shows which key sshd uses
 */
public record FirstBoot(
    OwnServers servers, Supplier<Hosts> connect, Duration timeout, StopSignal stop) {
  public static final Duration TIMEOUT = Duration.ofMinutes(10);

  private static final Pattern KEY = Pattern.compile("(?m)^ssh-ed25519 [A-Za-z0-9+/]{68}$");

  /** The key with which Mainstay will log in to the servers of {@code group}. */
  public static String loginKey(Hosts hosts, NodeGroup group) {
    return hosts
        .loginKey(group.template())
        .orElseThrow(() ->
            new Failure.InvalidFile(
                SshError.SSH_KEY_NOT_FOUND,
                "there is no SSH key to install on new servers",
                "Set `ssh.key` to your key file, or create one with `ssh-keygen -t ed25519`."));
  }

  /** Returns the server when Kubernetes may be installed on it. */
  public Server finish(Server ordered, Progress progress) throws InterruptedException {
    if (Labels.isReady(ordered)) {
      return ordered;
    }
    progress.at("waiting for the server to boot");
    Server server = servers.start(ordered, timeout);
    if (Labels.key(server, Labels.HOST_KEY).isEmpty()) {
      Matcher key =
          KEY.matcher(
              run(server, List.of(Labels.FIRST_KEY), "waiting for cloud-init", "servers/new-key"));
      if (!key.find()) {
        throw notReady(server, "it did not print its new host key");
      }
      server = servers.label(server, Labels.HOST_KEY, Labels.encode(key.group()));
    }
    progress.at("replacing its first SSH host key");
    run(
        server,
        List.of(Labels.FIRST_KEY, Labels.HOST_KEY),
        "replacing the host key",
        "servers/switch-key");
    run(server, List.of(Labels.HOST_KEY), "waiting for the node address", "servers/await-address");
    return servers.label(server, Labels.FIRST_KEY, "");
  }

  /** A booting server may present the key of its image. That key is never accepted. */
  private String run(Server server, List<String> trusted, String doing, String script)
      throws InterruptedException {
    Backoff backoff = new Backoff(timeout);
    String why = "its labels have no host key";
    do {
      for (String key :
          trusted.stream().flatMap(label -> Labels.key(server, label).stream()).toList()) {
        try (Hosts hosts = connect.get()) {
          return new RemoteScripts(hosts)
              .run(
                  Member.of(server, key).in(servers.file()),
                  doing,
                  script,
                  List.of(server.address()),
                  timeout);
        } catch (Failure.Unreachable notYet) {
          why = notYet.what();
        }
      }
    } while (!stop.endsWaits() && backoff.pause());
    throw notReady(server, why);
  }

  private static Failure notReady(Server server, String why) {
    return new Failure.Failed(
        ServerError.SERVER_NOT_READY,
        server.name(),
        "the new server is not ready: " + why,
        Message.of(
            "Check that the image has cloud-init, and that `provider.allow` includes this machine."
                + " To order another server instead, run %s.",
            mainstay("apply --replace " + Labels.node(server))));
  }
}
