package dev.mainstay.cluster.gate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.NodeName;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class RemovalGateTest {
  private static final NodeName NODE = new NodeName("w1");

  private static Removal removal(Removal.Cause cause, boolean hasData) {
    return new Removal(
        NODE,
        cause,
        true,
        hasData ? List.of(Loss.ofClaim(NODE, "shop/data", "a volume")) : List.of());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          UNLISTED | false | NEEDS_NAME | NEEDS_NAME | ALLOWED
          SURPLUS  | false | NEEDS_NAME | NEEDS_NAME | ALLOWED
          SURPLUS  | true  | NEEDS_NAME | NEEDS_NAME | ALLOWED
          STRAY    | false | NEEDS_NAME | NEEDS_NAME | ALLOWED
          REPLACED | false | NEEDS_YES  | ALLOWED    | ALLOWED
          REPLACED | true  | HAS_DATA   | HAS_DATA   | HAS_DATA
          BEGUN    | false | NEEDS_YES  | ALLOWED    | ALLOWED
          BEGUN    | true  | HAS_DATA   | HAS_DATA   | ALLOWED
          LOST     | false | ALLOWED    | ALLOWED    | ALLOWED
          DEAD     | true  | HAS_DATA   | HAS_DATA   | HAS_DATA
          """)
  void anUnnamedNodeDependsOnTheConfirmation(
      Removal.Cause cause, boolean hasData, String none, String yes, String reviewed) {
    assertThat(Consent.Level.values())
        .extracting(level ->
            new RemovalGate(new Consent(level, Set.of()), false, false)
                .decide(removal(cause, hasData))
                .name())
        .containsExactly(none, yes, reviewed);
  }

  @ParameterizedTest
  @EnumSource(names = "UNLISTED", mode = EnumSource.Mode.EXCLUDE)
  void anAcceptedLossOverridesNeitherDoubtNorAMissingSuccessor(Removal.Cause cause) {
    Consent named = new Consent(Consent.Level.NONE, Set.of(NODE), Set.of("shop/data"), false);
    assertThat(
            Stream.of(
                    new RemovalGate(named, false, false),
                    new RemovalGate(named, true, false),
                    new RemovalGate(named, false, true))
                .map(gate -> gate.decide(removal(cause, true)).name()))
        .containsExactly("ALLOWED", "IN_DOUBT", "AWAITS_SUCCESSORS");
  }

  @ParameterizedTest
  @EnumSource(names = "REVIEWED", mode = EnumSource.Mode.EXCLUDE)
  void theNameOfANodeAcceptsNoLoss(Consent.Level level) {
    RemovalGate gate = new RemovalGate(new Consent(level, Set.of(NODE)), false, false);

    assertThat(gate.decide(removal(Removal.Cause.REPLACED, true)))
        .isEqualTo(RemovalGate.Verdict.HAS_DATA);
    assertThat(gate.allows(removal(Removal.Cause.REPLACED, false))).isTrue();
  }
}
