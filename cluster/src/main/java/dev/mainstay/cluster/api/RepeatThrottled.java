package dev.mainstay.cluster.api;

import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends requests, and repeats those that the API server rejects with HTTP 429. It does so under
 * load, and for lists while its caches start. Such a request has had no effect.
 *
 * @param areOrdered whether a request may have failed because an earlier one was rejected
 */
record RepeatThrottled(RemoteScripts remote, Sender sender, boolean areOrdered) {
  /** The responses to one batch, and how long to wait before the next one. */
  record Round(List<ApiResponse> responses, Duration retryAfter) {}

  /** Sends one batch. */
  @FunctionalInterface
  interface Sender {
    Round send(List<ApiRequest> requests) throws InterruptedException;
  }

  /** The last response to each request. The waits add up to at most {@code limit}. */
  List<ApiResponse> send(List<ApiRequest> requests, Duration limit) throws InterruptedException {
    Round round = sender.send(requests);
    List<ApiResponse> responses = new ArrayList<>(round.responses());
    Duration left = limit;
    for (List<Integer> open = toRepeat(responses); !open.isEmpty(); open = toRepeat(responses)) {
      left = left.minus(round.retryAfter());
      if (left.isNegative() || !pause(round.retryAfter())) {
        break;
      }
      round = sender.send(open.stream().map(requests::get).toList());
      for (int i = 0; i < open.size(); i++) {
        responses.set(open.get(i), round.responses().get(i));
      }
    }
    return List.copyOf(responses);
  }

  /** False if the run was stopped meanwhile. */
  private boolean pause(Duration time) throws InterruptedException {
    return remote.waitUpTo(time).untilTrue(() -> false).state() != Wait.State.STOPPED;
  }

  private List<Integer> toRepeat(List<ApiResponse> responses) {
    List<Integer> positions = new ArrayList<>();
    for (int i = 0; i < responses.size(); i++) {
      ApiResponse response = responses.get(i);
      // A PodDisruptionBudget has the same status, and whoever evicts a pod waits for it.
      boolean isThrottled =
          response.status() == 429 && !response.request().path().endsWith("/eviction");
      boolean mayDepend =
          areOrdered && !positions.isEmpty() && (response.isNotFound() || response.isConflict());
      if (isThrottled || mayDepend) {
        positions.add(i);
      }
    }
    return positions;
  }
}
