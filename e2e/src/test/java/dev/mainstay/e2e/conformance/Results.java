package dev.mainstay.e2e.conformance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.json.JsonMapper;

/**
 * Mutable, thread-safe: the attempts of one run. They are saved, so that the run can be resumed.
 */
final class Results {
  private final Path file;
  private final List<Attempt> attempts = new ArrayList<>();

  Results(Path directory) {
    file = directory.resolve("attempts.json");
    if (Files.exists(file)) {
      attempts.addAll(List.of(JsonMapper.shared().readValue(file, Attempt[].class)));
    }
  }

  synchronized void add(List<Attempt> finished) throws IOException {
    attempts.addAll(finished);
    Path next = file.resolveSibling("attempts.next");
    JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValue(next, attempts);
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }

  List<String> notStarted(List<String> tests) {
    return tests.stream().filter(test -> attemptsOf(test).isEmpty()).toList();
  }

  List<String> notPassed(List<String> tests) {
    return tests.stream()
        .filter(test -> attemptsOf(test).stream().noneMatch(Attempt::passed))
        .toList();
  }

  /** Names every test that did not pass at its first attempt. */
  String report(List<String> tests) {
    StringBuilder report =
        new StringBuilder(
            "%d of %d tests passed.%n"
                .formatted(tests.size() - notPassed(tests).size(), tests.size()));
    for (String test : tests) {
      List<Attempt> own = attemptsOf(test);
      if (own.isEmpty()) {
        report.append("%n%s%n  did not run%n".formatted(test));
      } else if (!own.getFirst().passed()) {
        report.append("%n%s%n".formatted(test));
        own.forEach(attempt ->
            report.append(
                "%s after %d s%n%s"
                    .formatted(attempt.state(), attempt.seconds(), attempt.cause())
                    .indent(2)));
      }
    }
    return report.toString();
  }

  private synchronized List<Attempt> attemptsOf(String test) {
    return attempts.stream().filter(attempt -> attempt.test().equals(test)).toList();
  }
}
