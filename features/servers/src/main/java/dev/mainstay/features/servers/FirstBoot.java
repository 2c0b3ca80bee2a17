package dev.mainstay.features.servers;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.features.servers.providers.Backoff;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.SshError;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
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
  private static final List<String> LASTING = List.of(Labels.HOST_KEY);

  /**
   * Autopilot's timeout. A server that never boots must not keep the cluster locked against its
   * owner.
   */
  public static Duration underLock(ServerPlan.Creation creation) {
    return creation.begun().isPresent() ? Duration.ofSeconds(30) : TIMEOUT;
  }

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
    awaitAddress(server, progress);
    if (servers.provider().usesSeed()) {
      progress.at("ejecting its cloud-init seed");
      run(server, LASTING, "disabling cloud-init", "servers/disable-cloud-init");
      servers.ejectSeed(server);
    }
    return servers.label(server, Labels.FIRST_KEY, "");
  }

  /** A server can boot without the interface of a network that was attached at the same time. */
  private void awaitAddress(Server server, Progress progress) throws InterruptedException {
    if (tryRun(server, LASTING, "servers/await-address", _ -> true).isSuccess()) {
      return;
    }
    progress.at("rebooting it, because no interface has the address " + server.address());
    run(server, LASTING, "rebooting", "servers/reboot");
    tryRun(server, LASTING, "servers/rebooted", Output::isSuccess);
    Output second = tryRun(server, LASTING, "servers/await-address", _ -> true);
    if (!second.isSuccess()) {
      throw new Failure.Failed(
          ServerError.SERVER_NOT_READY,
          server.name(),
          "the new server is not ready after a reboot: " + RemoteScripts.message(second, 1),
          Message.of(
              "Check that the image configures all interfaces. To order another server, run %s.",
              mainstay("apply --replace " + Labels.node(server))));
    }
  }

  private String run(Server server, List<String> trusted, String doing, String script)
      throws InterruptedException {
    Output output = tryRun(server, trusted, script, _ -> true);
    if (!output.isSuccess()) {
      throw RemoteScripts.failure(Member.of(server, "").in(servers.file()), doing, output);
    }
    return output.stdout();
  }

  /**
   * Repeats a script until it could log in and the output {@code isFinal}. A booting server may
   * present the key of its image. That key is never accepted.
   */
  private Output tryRun(
      Server server, List<String> trusted, String script, Predicate<Output> isFinal)
      throws InterruptedException {
    Backoff backoff = new Backoff(timeout);
    String why = "its labels have no host key";
    do {
      for (String key :
          trusted.stream().flatMap(label -> Labels.key(server, label).stream()).toList()) {
        try (Hosts hosts = connect.get()) {
          Output output =
              new RemoteScripts(hosts)
                  .tryRun(
                      Member.of(server, key).in(servers.file()),
                      script,
                      List.of(server.address()),
                      timeout);
          if (isFinal.test(output)) {
            return output;
          }
          why = RemoteScripts.message(output, 1);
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
