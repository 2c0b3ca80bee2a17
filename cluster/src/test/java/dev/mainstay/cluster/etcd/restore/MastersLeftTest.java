package dev.mainstay.cluster.etcd.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.fixture.FakeError;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.ssh.Output;
import java.time.Clock;
import org.junit.jupiter.api.Test;

/** Whether a restore uses the existing masters or rebuilds the cluster. */
final class MastersLeftTest {
  private static final ClusterSpec SPEC = Fixture.spec(3, 1);

  private final FakeHosts hosts = new FakeHosts();
  private final MastersLeft left = new MastersLeft(hosts, Clock.systemUTC());

  MastersLeftTest() {
    hosts.answer("steps/answers", new Output(75, "", "no answer"));
  }

  /** All masters are as far as {@code stage} says; empty hosts say nothing. */
  private void at(String stage) {
    hosts.answer(
        "etcd/members/look",
        new Output(0, (stage.isEmpty() ? "" : "stage " + stage + "\n") + "end ok\n", ""));
  }

  private void lost(String node, boolean otherMachine) {
    hosts.cut(
        node,
        otherMachine
            ? Failure.Unreachable.provenOther(FakeError.OTHER_MACHINE, node, "another key", "")
            : new Failure.Unreachable(FakeError.HOST_DOWN, node + " is silent", "", true));
  }

  private void refuses(String message, String advice) {
    assertThatThrownBy(
            () -> {
              left.refuseOtherMachines(SPEC);
              left.look(SPEC);
            })
        .isInstanceOfSatisfying(
            Failure.Refused.class, refused -> assertThat(refused.advice()).contains(advice))
        .hasMessageContaining(message);
  }

  @Test
  void aMasterThatJoinedIsOneAlsoBesideOthersThatAreGone() throws Exception {
    at("joined");
    lost("m2", false);
    lost("m3", true);
    assertThat(left.look(SPEC)).isEqualTo(MastersLeft.Left.SOME);
  }

  @Test
  void whoHasBegunTheClusterAnewIsFinishedByAnApply() throws Exception {
    at("joined\nrestore rebuild-1 4711 done");
    assertThat(left.look(SPEC)).isEqualTo(MastersLeft.Left.BEGUN);
    at("provisioned\nrestore rebuild-1 4711 done");
    assertThat(left.look(SPEC)).isEqualTo(MastersLeft.Left.SOME);
  }

  @Test
  void emptyHostsAloneAreNone() throws Exception {
    at("");
    assertThat(left.look(SPEC)).isEqualTo(MastersLeft.Left.NONE);
    hosts.answer("steps/answers", new Output(0, "", ""));
    refuses("w1 can still reach a ready API server", "Put those addresses in the cluster file");
    // that of a run which broke off
    at("started");
    assertThat(left.look(SPEC)).isEqualTo(MastersLeft.Left.NONE);
  }

  @Test
  void aFailedCheckDoesNotCountAsAnUnreachableApi() {
    at("");
    hosts.answer("steps/answers", new Output(137, "", "Killed"));
    assertThatThrownBy(() -> left.look(SPEC))
        .hasMessageContaining("checking whether the API responds failed");
  }

  @Test
  void whoeverMayBeOneIsNamed() {
    at("");
    lost("m2", false);
    refuses(
        "m2 is silent", "for each master, set the address of a new machine or delete the entry");
    lost("m1", true);
    lost("m3", true);
    refuses("another key", "add `--replace m1 --replace m3` to the command");
  }
}
