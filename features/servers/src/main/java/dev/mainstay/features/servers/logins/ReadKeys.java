package dev.mainstay.features.servers.logins;

import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.cluster.remote.QueryError;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.features.servers.logins.ServerKeys.OnHost;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.model.provider.SshPublicKey;
import dev.mainstay.ssh.Hosts;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Reads the SSH keys of the masters and of the nodes of groups. It changes nothing. */
public record ReadKeys(Hosts hosts) {
  private static final Duration DEADLINE = Duration.ofSeconds(20);

  /**
   * {@code ordering} with the administrators that only the servers of {@code current} know, as in a
   * cluster of release 0.2.0. If no server can be read, the next apply adds their keys.
   */
  public ClusterSpec forNewServers(ClusterSpec ordering, ClusterSpec current)
      throws InterruptedException {
    return on(current, NodeSpec::hasMachine).withEarlierAdministrators(ordering);
  }

  /** A cluster without groups is not contacted. */
  public ServerKeys on(ClusterSpec spec, Predicate<NodeSpec> isReachable)
      throws InterruptedException {
    if (spec.get(NodeGroups.KEY).groups().isEmpty()) {
      return ServerKeys.NONE;
    }
    List<ServerKeys> each =
        FanOut.map(
            spec.nodes().stream()
                .filter(node -> node.isMaster() || NodeGroups.isInGroup(spec, node.name()))
                .filter(isReachable)
                .toList(),
            node -> {
              try {
                return new ServerKeys(List.of(read(spec, node)), List.of());
              } catch (Failure failure) {
                return new ServerKeys(List.of(), List.of(unknown(node, failure.what())));
              } catch (IllegalArgumentException | JacksonException _) {
                return new ServerKeys(List.of(), List.of(unknown(node, "the response is invalid")));
              }
            });
    return new ServerKeys(
        each.stream().flatMap(one -> one.hosts().stream()).toList(),
        each.stream().flatMap(one -> one.failures().stream()).toList());
  }

  private OnHost read(ClusterSpec spec, NodeSpec node) throws InterruptedException {
    boolean isInGroup = NodeGroups.isInGroup(spec, node.name());
    String output =
        new RemoteScripts(hosts)
            .read(
                node,
                "reading authorized_keys",
                "servers/logins/read-keys",
                isInGroup ? List.of("user-data") : List.of(),
                DEADLINE);
    return new OnHost(
        node,
        isInGroup,
        parse(output),
        hosts.login(node).acceptedKeys().stream()
            .flatMap(key -> SshPublicKey.parse(key).stream())
            .toList());
  }

  static AuthorizedKeys parse(String output) {
    Map<String, List<String>> values = KeyedLines.parse(output);
    if (!values.containsKey("end")) {
      throw new IllegalArgumentException("the output is truncated");
    }
    String content = values.getOrDefault("keys", List.of("")).getFirst();
    return new AuthorizedKeys(
        new String(Base64.getDecoder().decode(content), StandardCharsets.ISO_8859_1),
        JsonMapper.shared()
            .reader()
            .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .readTree(values.getOrDefault("user-data", List.of("[]")).getFirst())
            .valueStream()
            .map(entry -> entry.asString(""))
            .toList());
  }

  private static Problem unknown(NodeSpec node, String why) {
    return Problem.warning(
        QueryError.OBSERVATION_FAILED,
        node.name().value(),
        "could not check its SSH keys: " + why,
        "Mainstay leaves them as they are. Fix the cause, then run the same command again.");
  }
}
