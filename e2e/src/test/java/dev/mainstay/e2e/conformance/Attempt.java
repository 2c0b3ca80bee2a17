package dev.mainstay.e2e.conformance;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * One execution of one test.
 *
 * @param state Ginkgo's word, such as {@code passed}, {@code failed} or {@code skipped}
 * @param cause empty if the test passed
 */
record Attempt(String test, String state, long seconds, String cause) {
  boolean passed() {
    return state.equals("passed");
  }

  /** The tests that were started, according to a JSON report of Ginkgo. */
  static List<Attempt> readAll(Path report) {
    return JsonMapper.shared()
        .readTree(report)
        .at("/0/SpecReports")
        .valueStream()
        .filter(spec -> spec.path("LeafNodeType").asString().equals("It"))
        .map(Attempt::read)
        // A test that skips itself gives a reason. The others were not selected or not reached.
        .filter(attempt -> attempt.passed() || !attempt.cause().isEmpty())
        .filter(attempt -> !attempt.state().equals("interrupted"))
        .toList();
  }

  private static Attempt read(JsonNode spec) {
    return new Attempt(
        Stream.concat(
                spec.path("ContainerHierarchyTexts").valueStream(),
                Stream.of(spec.path("LeafNodeText")))
            .map(JsonNode::asString)
            .filter(text -> !text.isEmpty())
            .collect(Collectors.joining(" ")),
        spec.path("State").asString(),
        Duration.ofNanos(spec.path("RunTime").asLong()).toSeconds(),
        spec.at("/Failure/Message").asString(""));
  }
}
