package dev.mainstay.ssh.mina;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.Address;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.ssh.HostKeyPolicy;
import dev.mainstay.ssh.KeyMatches;
import dev.mainstay.ssh.SshError;
import java.security.KeyPair;
import java.util.List;
import java.util.Map;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.junit.jupiter.api.Test;

final class KeyScanIT extends SshFixture {

  private static final List<Address> RANGE =
      List.of(new Address("127.0.0.1"), new Address("127.0.0.2"));

  @Test
  void aSearchFindsPinnedKeysInOnePassWithoutALogin() throws Exception {
    TestServer server = server(TestServer.key(ECDSA), hostKey);
    NodeSpec moved = node(server).at(RANGE.getLast(), ssh(server.port()));
    NodeSpec other = new NodeSpec(new NodeName("m2"), Role.MASTER, moved.address(), moved.ssh());
    NodeSpec unpinned = new NodeSpec(new NodeName("m3"), Role.MASTER, moved.address(), moved.ssh());
    known.pin(M1, PublicKeyEntry.toString(hostKey.getPublic()));
    known.pin(other.name(), PublicKeyEntry.toString(user.getPublic()));

    KeyMatches matches = hosts((_, _) -> true).findKeys(List.of(other, moved, unpinned), RANGE);

    assertThat(matches.addresses())
        .isEqualTo(Map.of(M1, List.of(RANGE.getFirst()), other.name(), List.of()));
    assertThat(matches.failed().values())
        .extracting(Failure::code)
        .containsExactly(SshError.HOST_KEY_NOT_PINNED);
    assertThat(server.logins).hasValue(0);
    assertThat(server.connections).hasValueLessThanOrEqualTo(2);
    assertThat(known.pinned(unpinned.name())).isEmpty();
  }

  @Test
  void aSearchIgnoresAHostThatCannotProveTheKey() throws Exception {
    TestServer server = server(new KeyPair(hostKey.getPublic(), user.getPrivate()));
    known.pin(M1, PublicKeyEntry.toString(hostKey.getPublic()));
    assertThat(hosts(HostKeyPolicy.REFUSE).findKeys(List.of(node(server)), RANGE).addresses())
        .containsEntry(M1, List.of());
  }

  @Test
  void aSearchUsesTheJumpHostAndFailsIfThatDoesNotForward() throws Exception {
    TestServer bastion = server(TestServer.key(ED25519));
    List<NodeSpec> nodes = List.of(node(through(jump(bastion.port()), server().port())));
    known.pin(M1, PublicKeyEntry.toString(hostKey.getPublic()));
    MinaHosts hosts = hosts((_, _) -> true);
    bastion.allowForwarding();
    assertThat(hosts.findKeys(nodes, RANGE))
        .isEqualTo(new KeyMatches(Map.of(M1, List.of(RANGE.getFirst())), Map.of()));
    bastion.refuseForwarding();
    assertThat(hosts.findKeys(nodes, RANGE).failed()).containsOnlyKeys(M1);
  }
}
