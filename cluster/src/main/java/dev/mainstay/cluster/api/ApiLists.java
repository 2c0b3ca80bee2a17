package dev.mainstay.cluster.api;

import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.QueryError;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import tools.jackson.databind.JsonNode;

/**
 * Lists objects in pages, as kubectl does. If a master fails in any way, the next one is queried. A
 * list is complete, or there is none.
 */
public record ApiLists(
    String subject, RemoteScripts remote, List<NodeSpec> masters, Optional<Duration> timeout) {
  private static final String PAGE_SIZE = "500";

  /** {@code subject} is what the caller checks, as a noun phrase. */
  public ApiLists(String subject, RemoteScripts remote, List<NodeSpec> masters) {
    this(subject, remote, masters, Optional.empty());
  }

  public ApiLists {
    masters = List.copyOf(masters);
  }

  /** The same with another timeout for each request. */
  public ApiLists within(Duration other) {
    return new ApiLists(subject, remote, masters, Optional.of(other));
  }

  /**
   * The items of a list. The API server omits their kind.
   *
   * @throws Failure.Failed if the query fails on all masters
   * @throws CancellationException if the thread is interrupted
   */
  public List<JsonNode> items(ApiRequest request) {
    return itemsOfEach(List.of(request)).getFirst();
  }

  public <T> List<T> items(ApiRequest request, Class<T> type) {
    return GoJson.each(items(request), type);
  }

  /** The same for several lists, whose first pages take one SSH command. */
  public List<List<JsonNode>> itemsOfEach(List<ApiRequest> requests) {
    Failure last = Queries.failed(subject, "no host is available");
    for (NodeSpec master : masters) {
      try {
        KubeClient api = KubeClient.checking(subject, remote, List.of(master));
        return list(timeout.map(api::within).orElse(api), requests);
      } catch (Failure failed) {
        last =
            failed.code() == QueryError.OBSERVATION_FAILED
                ? failed
                : Queries.failed(subject, String.valueOf(failed.getMessage()));
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new CancellationException();
      }
    }
    throw last;
  }

  private List<List<JsonNode>> list(KubeClient api, List<ApiRequest> requests)
      throws InterruptedException {
    List<List<JsonNode>> lists = new ArrayList<>();
    for (ApiResponse first :
        api.read(requests.stream().map(one -> one.with("limit", PAGE_SIZE)).toList())) {
      List<JsonNode> items = new ArrayList<>();
      String next = addPage(api, first, items);
      while (!next.isEmpty()) {
        next = addPage(api, api.read(first.request().with("continue", next)), items);
      }
      lists.add(items);
    }
    return lists;
  }

  /** Returns the token of the next page; empty after the last one. */
  private String addPage(KubeClient api, ApiResponse page, List<JsonNode> items) {
    if (page.status() != 200) {
      throw api.failure(page);
    }
    // An empty list of metadata has null instead of an array.
    JsonNode found = page.body().path("items");
    if (!found.isArray() && !found.isNull()) {
      String resource = page.request().toString().replaceFirst(".*/", "");
      throw Queries.failed(subject, "the list of " + resource + " is unreadable");
    }
    found.forEach(items::add);
    return page.body().at("/metadata/continue").asString("");
  }
}
