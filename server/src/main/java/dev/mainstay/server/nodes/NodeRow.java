package dev.mainstay.server.nodes;

import dev.mainstay.cluster.status.WatchProxies;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.operations.json.ProblemJson;
import dev.mainstay.operations.json.StatusJson;
import dev.mainstay.server.storage.Words;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A node, as the last check found it. An empty optional value, except the pool, is unknown.
 *
 * @param problems how many problems are about this node
 */
public record NodeRow(
    String name,
    String role,
    Optional<String> pool,
    Optional<String> address,
    State state,
    Optional<Boolean> isReady,
    Optional<String> kubelet,
    Optional<List<StatusJson.Backend>> backends,
    Optional<Long> certificateDays,
    long problems) {
  /** The health of a node, worst first. */
  public enum State {
    UNREACHABLE,
    FAILING,
    DEGRADED,
    UNKNOWN,
    HEALTHY
  }

  /**
   * A master that is down degrades every worker, which must not hide those with problems of their
   * own.
   */
  static final Comparator<NodeRow> PROBLEMS_FIRST =
      Comparator.comparing((NodeRow row) -> row.problems() == 0).thenComparing(NodeRow::state);

  static NodeRow unchecked(NodeSpec node) {
    return new NodeRow(
        node.name().value(),
        node.role().word(),
        Optional.empty(),
        Optional.empty(),
        State.UNKNOWN,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        0);
  }

  static List<NodeRow> of(StatusJson status) {
    Map<String, List<ProblemJson>> problems =
        status.problems().stream().collect(Collectors.groupingBy(NodeRow::nodeOf));
    return status.nodes().stream()
        .map(node -> of(node, problems.getOrDefault(node.name(), List.of())))
        .toList();
  }

  private static NodeRow of(StatusJson.NodeJson node, List<ProblemJson> problems) {
    // The version comes from the API, so without it nothing is known about readiness.
    Optional<String> kubelet = Optional.of(node.kubelet()).filter(version -> !version.isEmpty());
    return new NodeRow(
        node.name(),
        node.role(),
        Optional.ofNullable(node.pool()),
        Optional.of(node.address()),
        assess(node, problems),
        kubelet.map(_ -> node.ready()),
        kubelet,
        Optional.of(node.proxy().backends()).filter(backends -> !backends.isEmpty()),
        Optional.ofNullable(node.certificates().days()),
        problems.size());
  }

  private static State assess(StatusJson.NodeJson node, List<ProblemJson> problems) {
    if (!node.reachable()) {
      return State.UNREACHABLE;
    }
    if (problems.stream().anyMatch(problem -> problem.severity().equals("error"))
        || (!node.kubelet().isEmpty() && !node.ready())) {
      return State.FAILING;
    }
    if (node.proxy().backends().isEmpty()) {
      return State.UNKNOWN;
    }
    State proxy =
        State.valueOf(
            WatchProxies.State.of(node.proxy().backends(), StatusJson.Backend::up).name());
    return proxy == State.HEALTHY && !node.ready() ? State.UNKNOWN : proxy;
  }

  /**
   * The short name of the node, if {@code problem} is about one. It may name the node with its
   * domain or address.
   */
  public static String nodeOf(ProblemJson problem) {
    return problem.where().split("[. ]", 2)[0];
  }

  public boolean isMaster() {
    return role.equals("master");
  }

  /**
   * Whether each word of {@code filter} occurs in the name, role, pool, address, state or version.
   */
  boolean matches(String filter) {
    String text =
        String.join(
            " ",
            name,
            role,
            pool.orElse(""),
            address.orElse(""),
            Words.of(state),
            kubelet.orElse(""));
    return Stream.of(filter.toLowerCase(Locale.ROOT).split(" ", -1)).allMatch(text::contains);
  }
}
