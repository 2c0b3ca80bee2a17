package dev.mainstay.cluster.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class LossGateTest {
  private static final NodeName W1 = new NodeName("w1");
  private static final Loss VOLUME = Loss.ofClaim(W1, "shop/data", "the local volume shop/data");
  private static final Loss DIRECTORY =
      Loss.ofNode(new NodeName("w2"), "/srv/my db", "a directory");
  private static final Loss OWNED = Loss.of("shop/db-1", "the claim shop/db-1");
  private static final List<Loss> ALL = List.of(VOLUME, DIRECTORY, OWNED);

  private static LossGate gate(Consent.Level level, boolean abandons, String... accepted) {
    return new LossGate(new Consent(level, Set.of(W1), Set.of(accepted), abandons));
  }

  @Test
  void onlyAReviewOrAnOptionAcceptsALoss() {
    assertThat(gate(Consent.Level.NONE, false).refused(ALL)).isEqualTo(ALL);
    assertThat(gate(Consent.Level.YES, false).refused(ALL)).isEqualTo(ALL);
    assertThat(gate(Consent.Level.REVIEWED, false).refused(ALL)).isEmpty();
    assertThat(gate(Consent.Level.NONE, false, "shop/db-1").refused(ALL))
        .containsExactly(VOLUME, DIRECTORY);
  }

  @Test
  void abandoningCoversOnlyTheNamedNodes() {
    assertThat(gate(Consent.Level.YES, true).refused(ALL)).containsExactly(DIRECTORY, OWNED);
  }

  @Test
  void dataThatIsOnlyNamedBlocksNothing() {
    List<Loss> named = List.of(VOLUME.onlyNamed());

    assertThat(gate(Consent.Level.NONE, false).refusal(named, "apply")).isEmpty();
    assertThat(Loss.danger(named)).isEmpty();
    assertThat(AnnouncedLosses.NONE.missing(named)).isEmpty();
    assertThat(new AnnouncedLosses(named).missing(List.of(VOLUME))).containsExactly(VOLUME);
  }

  @Test
  void aRefusalNamesTheDataAndTheCommandThatAcceptsIt() {
    Failure refusal =
        gate(Consent.Level.YES, false).refusal(ALL, "apply --remove w1").orElseThrow();

    assertThat(refusal.exitCode()).isEqualTo(6);
    assertThat(refusal.text())
        .contains(
            "the local volume shop/data on w1",
            "apply --remove w1 --accept-loss shop/data --accept-loss shop/db-1 --accept-loss"
                + " w2:/srv/my_db --yes");
    assertThat(
            gate(Consent.Level.YES, false, "shop/data", "shop/db-1", "w2:/srv/my_db").refused(ALL))
        .isEmpty();
  }

  @Test
  void theConsentToACopyDoesNotCoverAVolumeThatArrivesLater() {
    AnnouncedLosses copy =
        new AnnouncedLosses(List.of(Loss.ofClaim(W1, "shop/data", "the kept copy of shop/data")));

    assertThatThrownBy(() -> copy.require(List.of(VOLUME)))
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining("the local volume shop/data");
    assertThat(
            new AnnouncedLosses(ALL)
                .missing(List.of(Loss.ofClaim(W1, "shop/data", Loss.POSSIBLY + VOLUME.what()))))
        .isEmpty();
  }
}
