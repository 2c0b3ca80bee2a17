package dev.mainstay.operations.json;

import dev.mainstay.cluster.verify.Verification;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The output of {@code verify}. */
public record VerifyJson(
    String cluster,
    boolean passed,
    double seconds,
    List<Entry> checks,
    List<ProblemJson> problems) {
  /** One check. A field that does not apply is omitted. */
  public record Entry(
      String check,
      @Nullable String node,
      @Nullable String target,
      String result,
      @Nullable String detail) {}

  public static VerifyJson of(Verification verification) {
    return new VerifyJson(
        verification.spec().name().value(),
        verification.passed(),
        Json.seconds(verification.duration()),
        verification.results().stream()
            .map(one ->
                new Entry(
                    one.check().word(),
                    orNull(one.node()),
                    orNull(one.target()),
                    one.state().word(),
                    orNull(one.detail())))
            .toList(),
        ProblemJson.of(verification.problems()));
  }

  private static @Nullable String orNull(String text) {
    return text.isEmpty() ? null : text;
  }
}
