package dev.mainstay.controller.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.controller.api.ApiException;
import dev.mainstay.controller.api.EndpointSlice;
import dev.mainstay.controller.api.GoJson;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Mutable: a copy of the EndpointSlices that a watch keeps current. A failover cannot wait for a
 * list of all slices in a large cluster.
 */
final class SliceCache {
  private static final String PATH =
      "/apis/discovery.k8s.io/v1/endpointslices?labelSelector="
          + "endpointslice.kubernetes.io/managed-by%3Dendpointslice-controller.k8s.io";

  private final Transport transport;
  private volatile @Nullable Map<String, EndpointSlice> slices;

  /** Where the watch resumes. Only one thread at a time uses it. */
  private volatile String version = "";

  /** One line of a watch. The object of an error has only empty fields. */
  record Change(String type, EndpointSlice object) {}

  SliceCache(Transport transport) {
    this.transport = transport;
  }

  Collection<EndpointSlice> all() {
    Map<String, EndpointSlice> current = slices;
    if (current == null) {
      throw new ApiException(
          ApiException.NO_RESPONSE, "the EndpointSlices have not been listed yet");
    }
    return List.copyOf(current.values());
  }

  /** Lists the slices again unless the previous watch has ended normally. */
  void watch(Runnable working) {
    Map<String, EndpointSlice> known = slices;
    Map<String, EndpointSlice> current = known == null || version.isEmpty() ? list() : known;
    slices = current;
    String reached = version;
    version = "";
    try (Stream<String> lines =
        transport.follow(
            Transport.Request.get(
                "watch the EndpointSlices",
                PATH
                    + "&watch=true&allowWatchBookmarks=true&timeoutSeconds=240&resourceVersion="
                    + reached))) {
      working.run();
      for (Iterator<String> each = lines.iterator(); each.hasNext(); ) {
        Change change = GoJson.read(each.next().getBytes(UTF_8), Change.class);
        switch (change.type()) {
          case "ADDED", "MODIFIED" ->
              current.put(change.object().metadata().qualifiedName(), change.object());
          case "DELETED" -> current.remove(change.object().metadata().qualifiedName());
          case "BOOKMARK" -> {}
          default -> {
            // The API server no longer has the changes since that version.
            return;
          }
        }
        reached = change.object().metadata().resourceVersion();
      }
    }
    version = reached;
  }

  private Map<String, EndpointSlice> list() {
    Map<String, EndpointSlice> listed = new ConcurrentHashMap<>();
    transport.list(
        "list the EndpointSlices",
        PATH + "&limit=50",
        EndpointSlice.class,
        page -> {
          page.items().forEach(slice -> listed.put(slice.metadata().qualifiedName(), slice));
          version = page.metadata().next().isEmpty() ? page.metadata().resourceVersion() : "";
        });
    return listed;
  }
}
