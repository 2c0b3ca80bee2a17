package dev.mainstay.controller.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.controller.api.EndpointSlice;
import dev.mainstay.controller.api.Metadata;
import dev.mainstay.controller.api.Pod;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class LeaveServicesTest {
  private final List<String> changes = new CopyOnWriteArrayList<>();

  /** Each endpoint is "POD NODE", followed by "unready" if it is not ready. */
  private static EndpointSlice slice(String name, String... endpoints) {
    Map<String, String> labels =
        new HashMap<>(Map.of("kubernetes.io/service-name", name.replaceFirst("-\\d$", "")));
    if (name.startsWith("headless")) {
      labels.put("service.kubernetes.io/headless", "");
    }
    return new EndpointSlice(
        new Metadata(name, "shop", "", "", "", "", "", labels, Map.of(), List.of()),
        "IPv4",
        Stream.of(endpoints)
            .map(endpoint -> endpoint.split(" ", 3))
            .map(words ->
                new EndpointSlice.Endpoint(
                    new EndpointSlice.Conditions(words.length == 2, words.length == 2),
                    words[1],
                    Optional.of(new EndpointSlice.Target(words[0], ""))))
            .toList());
  }

  private void leave(boolean isMaster, EndpointSlice... slices) {
    LeaveServices.Departure departure =
        LeaveServices.departure(List.of(slices), "w1", Set.of("w1", "w2"));
    departure.pods().forEach(pod -> changes.add(pod.name()));
    if (isMaster) {
      departure
          .positions()
          .forEach((slice, positions) -> changes.add(slice.metadata().name() + positions));
    }
  }

  @Test
  void aServiceKeepsItsLastEndpoint() {
    leave(
        true,
        slice("single", "a w1"),
        slice("slow", "b w1", "c w3 unready"),
        slice("both", "d w1", "e w2"));
    assertThat(changes).isEmpty();
  }

  @Test
  void aPodLeavesASharedServiceAlthoughItIsTheLastEndpointOfAnother() {
    leave(
        false,
        slice("web-1", "shared w1", "a w1"),
        slice("web-2", "b w10"),
        slice("admin", "shared w1"));
    assertThat(changes).containsExactly("shared", "a");
  }

  @Test
  void theSlicesOfHeadlessServicesAreNotEdited() {
    leave(true, slice("web", "a w3", "b w1"), slice("headless", "c w1", "d w3"));
    assertThat(changes).containsExactly("b", "c", "web[1]");
  }

  @Test
  void eachMasterBeginsWithOtherPodsAndMarksAll() {
    Set<Pod.Ref> pods =
        Set.of(new Pod.Ref("x", "a", "1"), new Pod.Ref("x", "b", "2"), new Pod.Ref("x", "c", "3"));
    assertThat(LeaveServices.inOrder(pods, 0)).map(Pod.Ref::name).containsExactly("a", "b", "c");
    assertThat(LeaveServices.inOrder(pods, 2.0 / 3))
        .map(Pod.Ref::name)
        .containsExactly("c", "a", "b");
  }
}
