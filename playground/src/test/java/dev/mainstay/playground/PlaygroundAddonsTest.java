package dev.mainstay.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class PlaygroundAddonsTest {
  private static final String HEAD =
      "name: demo\nkubernetes: 1.36.3\nmasters: {m1: 10.77.0.11} # 🙂\n";
  private static final Cidr SUBNET = Cidr.parse("10.77.0.0/24").orElseThrow();
  private static final Address MASTER = new Address("10.77.0.11");

  private static ClusterSpec read(String text) {
    dev.mainstay.model.ClusterFile.Decoded decoded =
        dev.mainstay.model.ClusterFile.decode(text, Path.of("cluster.yaml"), Path.of("/"));
    assertThat(decoded.problems()).as(text).isEmpty();
    return decoded.spec().orElseThrow();
  }

  private static String withAll(String text) {
    return PlaygroundAddons.withAll(text, read(text).network(), SUBNET, Set.of(MASTER));
  }

  private static String moved(String text, String master) {
    Address address = new Address(master);
    return PlaygroundAddons.afterMove(text, Set.of(SUBNET), List.of(address), Set.of(address));
  }

  @Test
  void appendsPoliciesAndTheBuiltInAddons() {
    assertThat(withAll(HEAD))
        .isEqualTo(
            HEAD
                + """
                network: {policies: true}
                addons:
                  metrics-server: {}
                  local-storage: {}
                  load-balancer: {addresses: [10.77.0.240-10.77.0.249]}
                  ingress: {}
                """);
  }

  @Test
  void keepsWhatTheUserWroteInAnyLayout() {
    List<String> networks =
        List.of(
            "",
            "network: {}\n",
            "network: {mtu: 1400} # kept\n",
            "network:\n    # kept\n    mtu: 1400\n",
            "network:\n  policies: false # kept\n");
    List<String> addons =
        List.of(
            "",
            "addons: {}\n",
            "addons: {web: {chart: web}}\n",
            "addons: {metrics-server: {}, }\n",
            "addons:\n  # kept\n  web:\n    chart: web\n",
            "addons:\n    local-storage: {} # kept\n\n# kept\n",
            "addons:\n  load-balancer:\n    addresses:\n    - 10.77.0.99\n");
    Random random = new Random(39);
    for (int round = 0; round < 200; round++) {
      List<String> parts =
          new ArrayList<>(
              List.of(
                  HEAD,
                  networks.get(random.nextInt(networks.size())),
                  addons.get(random.nextInt(addons.size()))));
      Collections.shuffle(parts, random);
      String text =
          random.nextBoolean() ? String.join("", parts) : String.join("", parts).stripTrailing();
      String edited = withAll(text);
      ClusterSpec spec = read(edited);
      assertThat(spec.network().policies()).isTrue();
      assertThat(spec.network().mtu()).isEqualTo(read(text).network().mtu());
      assertThat(spec.addons())
          .as(edited)
          .containsAll(read(text).addons())
          .extracting(AddonSpec::name)
          .startsWith("metrics-server", "local-storage", "load-balancer", "ingress");
      assertThat(edited.split("# kept", -1)).hasSameSizeAs(text.split("# kept", -1));
      assertThat(withAll(edited)).isEqualTo(edited);
    }
  }

  @Test
  void theRangesFollowTheNodesAndAvoidTheirAddresses() {
    String text = withAll(HEAD + "network: {pods: [10.244.0.0/16, 'fd00:10:244::/56']}\n");
    assertThat(moved(text, "10.77.0.31")).isEqualTo(text);
    assertThat(moved(text, "10.78.5.11"))
        .contains("[10.78.5.240-10.78.5.249, \"fd00:10:78:5::240-fd00:10:78:5::249\"]");
    assertThat(moved(text, "10.77.0.245"))
        .contains("[10.77.0.230-10.77.0.239, \"fd00:10:77::230-fd00:10:77::239\"]");
    String own = HEAD + "addons: {load-balancer: {addresses: [192.0.2.0/28]}}\n";
    assertThat(moved(own, "10.78.5.11")).isEqualTo(own);
  }
}
