package dev.mainstay.cluster.failover;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.controller.api.ApiException;
import dev.mainstay.controller.api.NodeApi;
import dev.mainstay.controller.http.HttpNodeApi;
import dev.mainstay.controller.http.Transport;
import dev.mainstay.controller.verdict.Events;
import dev.mainstay.controller.verdict.NodeRecord;
import dev.mainstay.controller.verdict.State;
import dev.mainstay.controller.verdict.Taints;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;

/**
 * Changes the verdict on a node from the control machine, with the rules of the node controller. It
 * also works in a cluster that has no controller.
 *
 * @param master the master that sends the requests
 * @param doing for the message of a failure
 */
public record ChangeVerdict(RemoteScripts remote, NodeSpec master, String doing) {
  /** A kubelet renews its Lease every ten seconds. */
  private static final Duration SILENCE = Duration.ofSeconds(15);

  /** Removes the verdict on the Node {@code node}, and its taints. */
  void clear(String node) {
    change(() -> {
      NodeRecord.read(api(), node)
          .ifPresent(record ->
              record.change(
                  api(), State.NONE, Map.of(NodeRecord.VERDICT, "", NodeRecord.RETURNS, "")));
      new Taints(api(), Clock.systemUTC()).update(node);
      return true;
    });
  }

  /**
   * Marks the Node {@code node} as fenced, after {@code witness} has confirmed that its machine is
   * off.
   */
  public void confirmOff(String node, String witness) throws InterruptedException {
    String renewal = change(() -> read(node)).renewal();
    // The node's clock may be wrong, so the time in the Lease proves nothing.
    remote
        .waitUpTo(SILENCE)
        .every(Duration.ofSeconds(1))
        .until(() -> Wait.pending(change(() -> readUnrenewed(node, renewal)).renewal()))
        .unlessStopped();
    NodeRecord fenced =
        change(() ->
            readUnrenewed(node, renewal)
                .change(api(), State.FENCED, Map.of(NodeRecord.VERDICT, renewal)));
    change(() -> {
      Taints taints = new Taints(api(), Clock.systemUTC());
      taints.update(node);
      // The masters may have reverted the verdict just before the taint was added.
      taints.update(node);
      return true;
    });
    try {
      api()
          .create(
              Events.about(
                  fenced,
                  "Warning",
                  "NodeFenced",
                  witness + " confirmed that the machine is off. Its stateful pods can move.",
                  Instant.now()));
    } catch (ApiException | Failure _) {
      // The Event is only for information.
    }
  }

  private NodeRecord read(String node) {
    return NodeRecord.read(api(), node).orElseThrow(() -> failure("the node has no Lease"));
  }

  private NodeRecord readUnrenewed(String node, String renewal) {
    NodeRecord record = read(node);
    if (!record.renewal().equals(renewal)) {
      throw failure(
          "the node still renews its Lease, so its machine is running; nothing was changed");
    }
    return record;
  }

  private <T> T change(Supplier<T> requests) {
    try {
      return ApiException.retryConflicts(requests);
    } catch (ApiException failed) {
      throw failure(String.valueOf(failed.getMessage()));
    }
  }

  private Failure failure(String why) {
    return RemoteScripts.failure(master, doing, new Output(1, "", why));
  }

  private byte[] send(Transport.Request request) {
    try {
      ApiResponse response =
          KubeClient.doing(doing, remote, master)
              .write(
                  new ApiRequest(
                      request.method(),
                      request.path(),
                      "Content-Type: application/" + request.mediaType(),
                      request.body()));
      if (!response.isSuccess()) {
        throw new ApiException(
            response.status(),
            "cannot %s (HTTP status %d)".formatted(request.what(), response.status()));
      }
      return response.text().getBytes(UTF_8);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new CancellationException();
    }
  }

  private NodeApi api() {
    return new HttpNodeApi(this::send);
  }
}
