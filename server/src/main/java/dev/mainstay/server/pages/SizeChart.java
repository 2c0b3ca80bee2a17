package dev.mainstay.server.pages;

import dev.mainstay.operations.servers.ProvidedCluster;
import dev.mainstay.server.health.SizeHistory;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A value that changes in steps, from its first sample until now.
 *
 * @param steps without the times at which the value is unknown
 */
public record SizeChart(
    String title, Instant start, BigDecimal lowest, BigDecimal highest, List<Step> steps) {
  public static final int HEIGHT = 80;

  /** {@code from} and {@code to} are parts of the chart's width, such as {@code 12.50%}. */
  public record Step(String from, String to, BigDecimal value) {}

  /** The number of nodes, and the cost if it is known. */
  static List<SizeChart> of(List<SizeHistory.Size> sizes, Instant now) {
    String currency =
        sizes.reversed().stream()
            .flatMap(size -> size.cost().stream())
            .map(ProvidedCluster.Cost::currency)
            .findFirst()
            .orElse("");
    return Stream.of(
            of("Nodes", sizes, now, size -> Optional.of(BigDecimal.valueOf(size.nodes()))),
            of(
                "Monthly list price in " + currency,
                sizes,
                now,
                size -> size.cost().map(ProvidedCluster.Cost::monthly)))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<SizeChart> of(
      String title,
      List<SizeHistory.Size> sizes,
      Instant now,
      Function<SizeHistory.Size, Optional<BigDecimal>> value) {
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < sizes.size(); i++) {
      Instant start = sizes.getFirst().at();
      String from = position(start, sizes.get(i).at(), now);
      String to = i + 1 < sizes.size() ? position(start, sizes.get(i + 1).at(), now) : "100%";
      value.apply(sizes.get(i)).ifPresent(known -> steps.add(new Step(from, to, known)));
    }
    List<BigDecimal> values = steps.stream().map(Step::value).sorted().toList();
    return steps.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new SizeChart(
                title, sizes.getFirst().at(), values.getFirst(), values.getLast(), steps));
  }

  private static String position(Instant start, Instant at, Instant now) {
    double whole = Math.max(1, Duration.between(start, now).toMillis());
    return String.format(
        Locale.ROOT, "%.2f%%", Math.min(100, 100 * Duration.between(start, at).toMillis() / whole));
  }

  /** The axis starts at zero. */
  public int y(BigDecimal value) {
    return HEIGHT - (int) (HEIGHT * value.doubleValue() / Math.max(1, highest.doubleValue()));
  }

  public String description() {
    return "%s now, between %s and %s".formatted(steps.getLast().value(), lowest, highest);
  }
}
