package dev.mainstay.e2e.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.BundleCache;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Runs the tests in small batches, because Ginkgo writes its report only when it exits. */
public final class ConformanceRun {
  private static final int BATCH = 4;

  /** The tests spend most of their time waiting. */
  private static final int PROCESSES = 8;

  private final TestPrograms programs;
  private final Path directory;
  private final List<String> clusterFlags;
  private final List<String> tests;
  private final Results results;

  /** Resumes the run in {@code directory}, or starts a new one if all of its tests have passed. */
  public ConformanceRun(TestPrograms programs, Path directory, Path kubectl, Path kubeconfig)
      throws IOException, InterruptedException {
    this.programs = programs;
    this.directory = directory;
    clusterFlags =
        List.of("--provider=skeleton", "--kubectl-path=" + kubectl, "--kubeconfig=" + kubeconfig);
    tests =
        ginkgo(List.of("--ginkgo.dry-run", "--ginkgo.focus=\\[Conformance\\]")).stream()
            .map(Attempt::test)
            .sorted()
            .toList();
    assertThat(tests)
        .as("the tests of upstream's list")
        .doesNotHaveDuplicates()
        .hasSameSizeAs(
            programs.tests(List.of("--list-conformance-tests")).lines("").stream()
                .filter(line -> line.startsWith("- testname:"))
                .toList());
    if (new Results(directory).notPassed(tests).isEmpty()) {
      BundleCache.delete(directory);
    }
    results = new Results(directory);
  }

  /** Runs the remaining tests, repeats each failed one alone, and returns those that still fail. */
  public List<String> finish() throws IOException, InterruptedException, ExecutionException {
    List<String> remaining = new ArrayList<>(results.notStarted(tests));
    System.out.printf(
        "e2e: %d of %d tests remain; the logs are in %s%n",
        remaining.size(), tests.size(), directory);
    // Slow tests have similar names, and should not share a batch.
    Collections.shuffle(remaining, new Random(1));
    Predicate<String> isSerial = Pattern.compile("\\[(Serial|Disruptive)]").asPredicate();
    runAll(remaining.stream().filter(isSerial.negate()), PROCESSES);
    runAll(remaining.stream().filter(isSerial), 1);
    runAll(results.notPassed(tests).stream(), 1);
    System.out.println(
        "e2e: the report is in "
            + Files.writeString(directory.resolve("report.txt"), results.report(tests)));
    return results.notPassed(tests);
  }

  private void runAll(Stream<String> selected, int processes)
      throws InterruptedException, ExecutionException {
    try (ExecutorService pool = Executors.newFixedThreadPool(processes)) {
      List<Future<Object>> batches =
          selected
              .gather(Gatherers.windowFixed(BATCH))
              .map(names ->
                  pool.submit(() -> {
                    run(names);
                    return null;
                  }))
              .toList();
      try {
        for (Future<Object> batch : batches) {
          batch.get();
        }
      } finally {
        pool.shutdownNow();
      }
    }
  }

  private void run(List<String> batch) throws IOException, InterruptedException {
    List<Attempt> attempts =
        ginkgo(batch.stream().map(test -> "--ginkgo.focus=" + Pattern.quote(test) + "$").toList());
    results.add(attempts);
    attempts.stream()
        .filter(attempt -> !attempt.passed())
        .forEach(attempt -> System.out.printf("e2e: %s: %s%n", attempt.state(), attempt.test()));
    System.out.printf(
        "e2e: %d of %d tests passed%n",
        tests.size() - results.notPassed(tests).size(), tests.size());
  }

  private List<Attempt> ginkgo(List<String> selection) throws IOException, InterruptedException {
    Path log = Files.createTempFile(Files.createDirectories(directory), "batch-", ".log");
    Path report = Path.of(log + ".json");
    List<String> arguments = new ArrayList<>(clusterFlags);
    arguments.addAll(selection);
    arguments.addAll(
        List.of(
            "--ginkgo.v",
            "--ginkgo.no-color",
            "--ginkgo.silence-skips",
            "--ginkgo.json-report=" + report));
    try (PrintWriter out = new PrintWriter(Files.newBufferedWriter(log), true)) {
      programs.tests(arguments).run(out::println);
      List<Attempt> attempts = Files.exists(report) ? Attempt.readAll(report) : List.of();
      assertThat(attempts).as("no test was started; see %s", log).isNotEmpty();
      return attempts;
    } finally {
      Files.deleteIfExists(report);
    }
  }
}
