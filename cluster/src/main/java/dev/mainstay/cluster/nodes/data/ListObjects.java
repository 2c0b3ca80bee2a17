package dev.mainstay.cluster.nodes.data;

import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.QueryError;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Mutable: lists API objects through any of the masters, and reuses each response. */
public final class ListObjects {
  private static final Duration DEADLINE = Duration.ofMinutes(2);

  private final Queries queries;
  private final List<NodeSpec> masters;
  private final String subject;
  private final Map<List<String>, List<JsonNode>> lists = new HashMap<>();

  /** {@code subject} is what the caller checks, as a noun phrase. */
  public ListObjects(Queries queries, List<NodeSpec> masters, String subject) {
    this.queries = queries;
    this.masters = masters;
    this.subject = subject;
  }

  /**
   * The objects of the resources that are the first argument. A namespace and a field selector may
   * follow.
   *
   * @throws Failure.Failed if the query fails on all masters
   */
  public List<JsonNode> of(String... arguments) {
    return lists.computeIfAbsent(List.of(arguments), this::query);
  }

  String definitions() {
    return queries.require(masters, subject, "nodes/data/definitions", List.of(), DEADLINE);
  }

  private List<JsonNode> query(List<String> arguments) {
    String output = queries.require(masters, subject, "nodes/data/list", arguments, DEADLINE);
    try {
      JsonNode items = JsonMapper.shared().readTree(output).path("items");
      if (items.isArray()) {
        return items.valueStream().toList();
      }
    } catch (JacksonException _) {
      // The message would quote the objects, which may contain secrets.
    }
    throw new Failure.Failed(
        QueryError.OBSERVATION_FAILED,
        "could not check %s: the list of %s is unreadable".formatted(subject, arguments.getFirst()),
        "Nothing was changed. Fix the cause, then run the same command again.");
  }
}
