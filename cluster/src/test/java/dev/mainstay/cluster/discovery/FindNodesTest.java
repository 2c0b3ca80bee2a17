package dev.mainstay.cluster.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.SshSpec;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.KeyMatches;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.SshError;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FindNodesTest {
  private static final ClusterSpec SPEC =
      ClusterFile.decode(
              "{name: demo, kubernetes: 1.36.3, masters: {m1: 192.0.2.1}, workers: {w1:"
                  + " 192.0.2.2}}",
              Path.of("cluster.yaml"),
              Path.of(""))
          .spec()
          .orElseThrow();
  private static final NodeName M1 = new NodeName("m1");
  private static final NodeName W1 = new NodeName("w1");

  private final Map<Address, String> clones = new HashMap<>();
  private String failingJumpHost = "";

  /** All machines have the same host key. */
  private final FindNodes find =
      new FindNodes(
          new Hosts() {
            @Override
            public Host login(NodeSpec node) {
              String output = clones.get(node.address());
              if (output == null) {
                throw new Failure.Unreachable(
                    SshError.SSH_HOST_UNREACHABLE,
                    failingJumpHost.isEmpty() ? node.label() : failingJumpHost,
                    "no response",
                    "",
                    true);
              }
              FakeHosts host = new FakeHosts();
              host.answer("discovery/identify", new Output(0, output, ""));
              return host.login(node);
            }

            @Override
            public KeyMatches findKeys(List<NodeSpec> nodes, List<Address> addresses) {
              return new KeyMatches(
                  nodes.stream()
                      .collect(
                          Collectors.toMap(
                              NodeSpec::name,
                              _ -> addresses.stream().filter(clones::containsKey).toList())),
                  Map.of());
            }

            @Override
            public void close() {}
          });

  private static Address at(int last) {
    return new Address("192.0.2." + last);
  }

  private void start(int last, NodeName node, String machineId) {
    clones.put(
        at(last),
        """
        node-json {"cluster":"demo","clusterId":"c","node":"%s","machineId":"original"}
        machine-id %s
        hosts # BEGIN mainstay demo generation 7
        """
            .formatted(node, machineId));
  }

  private FindNodes.Found search(String range) throws InterruptedException {
    return find.search(SPEC, SPEC.nodes(), List.of(), List.of(Cidr.parse(range).orElseThrow()));
  }

  @Test
  void clonesThatSwappedAddressesAreToldApart() throws InterruptedException {
    start(1, W1, "original");
    start(2, M1, "original");
    assertThat(find.check(SPEC, SPEC.nodes()).missing()).containsExactly(M1, W1);
    assertThat(search("192.0.2.0/24"))
        .isEqualTo(new FindNodes.Found(Map.of(M1, at(2), W1, at(1)), Map.of()));
  }

  @Test
  void aNodeBehindADeadJumpHostIsUnknown() throws InterruptedException {
    start(1, M1, "original");
    assertThat(find.check(SPEC, SPEC.nodes()))
        .isEqualTo(new FindNodes.Presence(Map.of(M1, 7), Set.of(W1), Map.of()));
    failingJumpHost = "bastion";
    assertThat(find.check(SPEC, SPEC.nodes()).unknown()).containsOnlyKeys(W1);
  }

  @Test
  void aWrongMachineIdAMissingIdentityAndTwoMatchesAreInconclusive() throws InterruptedException {
    start(5, M1, "clone");
    assertInconclusive(DiscoveryError.SEARCH_IDENTITY_MISMATCH);
    clones.put(at(5), "machine-id original\n");
    assertInconclusive(DiscoveryError.SEARCH_IDENTITY_MISMATCH);
    start(6, M1, "original");
    assertInconclusive(DiscoveryError.SEARCH_AMBIGUOUS);
  }

  @Test
  void aHostBehindNatDoesNotMoveToItsPrivateAddress() throws InterruptedException {
    for (int last : List.of(1, 200)) {
      start(last, M1, "original");
      clones.merge(at(last), "address 192.0.2.200\n", String::concat);
    }
    assertThat(search("192.0.2.128/25").addresses()).isEqualTo(Map.of(M1, at(1)));
  }

  @Test
  void aHostThatStillHasItsOldAddressHasNotMoved() throws InterruptedException {
    start(5, M1, "original");
    clones.merge(at(5), "address 192.0.2.1\naddress 192.0.2.5\n", String::concat);
    assertInconclusive(DiscoveryError.SEARCH_OLD_ADDRESS_KEPT);
    NodeSpec resolved =
        SPEC.masters().getFirst().at(at(5), SshSpec.DEFAULT.withName(Optional.of("m1.example")));
    assertThat(find.search(SPEC, SPEC.nodes(), List.of(resolved), List.of()).addresses()).isEmpty();

    start(1, M1, "original");
    clones.merge(at(1), "address 192.0.2.1\naddress 192.0.2.5\n", String::concat);
    assertThat(search("192.0.2.0/24")).isEqualTo(new FindNodes.Found(Map.of(M1, at(1)), Map.of()));
  }

  private void assertInconclusive(DiscoveryError code) throws InterruptedException {
    FindNodes.Found found = search("192.0.2.0/24");
    assertThat(found.addresses()).isEmpty();
    assertThat(found.inconclusive().get(M1)).extracting(Problem::code).isEqualTo(code);
  }

  @Test
  void aNameIsFollowedWithoutARange() throws InterruptedException {
    start(9, M1, "original");
    NodeSpec resolved =
        SPEC.masters().getFirst().at(at(9), SshSpec.DEFAULT.withName(Optional.of("m1.example")));
    assertThat(find.search(SPEC, SPEC.nodes(), List.of(resolved), List.of()).addresses())
        .isEqualTo(Map.of(M1, at(9)));
  }

  @Test
  void onlyHostAddressesWithinTheLimitAreSearched() {
    assertThat(
            SearchRanges.addresses(
                SPEC,
                Stream.of("192.0.2.4/30", "192.0.2.9/32", "fd00::/126")
                    .map(text -> Cidr.parse(text).orElseThrow())
                    .toList()))
        .containsExactly(at(5), at(6), at(9));
    assertThatThrownBy(() -> search("10.0.0.0/19")).isInstanceOf(Failure.Usage.class);
  }
}
