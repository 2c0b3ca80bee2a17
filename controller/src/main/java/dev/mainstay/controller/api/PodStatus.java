package dev.mainstay.controller.api;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The status of a pod. */
public record PodStatus(
    String phase,
    String reason,
    List<Condition> conditions,
    List<Container> initContainerStatuses,
    List<Container> containerStatuses,
    List<Ip> podIPs,
    String nominatedNodeName) {
  /** The status of a container. */
  public record Container(boolean ready, long restartCount, State state, State lastState) {}

  /** The fields of the states that the container is not in are empty. */
  public record State(Detail waiting, Optional<Detail> running, Detail terminated) {}

  /** Why or since when a container is in a state. */
  public record Detail(String reason, String message, String startedAt) {}

  /** An address of the pod. */
  public record Ip(String ip) {}

  /** The init containers come first. */
  public Stream<Container> containers() {
    return Stream.concat(initContainerStatuses.stream(), containerStatuses.stream());
  }

  /** The first reason for which a container waits, such as {@code CrashLoopBackOff}. */
  public Optional<Detail> waiting() {
    return containers()
        .map(one -> one.state().waiting())
        .filter(one -> !one.reason().isEmpty())
        .findFirst();
  }
}
