package dev.mainstay.controller.linux;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The nftables rules on a real kernel, in a network namespace of their own. */
@Tag("root")
final class PacketRecordIT {
  /** Runs inside the namespace, and prints the recorded addresses after each step. */
  static final class Probe {
    public static void main(String[] arguments) {
      String own = arguments[0] + "1";
      Set<String> addresses = Set.of(own, arguments[0] + "2");
      PacketRecord record = new PacketRecord();
      Programs.output(
          Duration.ofMinutes(1),
          "table inet mainstay-node-failover { set heard { type ipv%s_addr; flags dynamic, timeout; timeout 1d; elements = { %s2 expires 23h }; }; }\n"
              .formatted(own.contains(":") ? 6 : 4, arguments[0]),
          "nft",
          "-f",
          "-");
      record.record(addresses);
      System.out.println(
          Programs.output(Duration.ofMinutes(1), "", "nft", "list ruleset").contains("type ipv"));
      knock(own);
      record.record(Set.of(own));
      System.out.println(
          record.ages().entrySet().stream()
              .map(age -> age.getKey() + " " + (age.getValue() < 50_000))
              .sorted()
              .toList());
      Programs.output(Duration.ofMinutes(1), "", "nft", "flush ruleset");
      record.record(Set.of(own));
      System.out.println(record.ages().keySet());
      knock(own);
      System.out.println(record.ages().keySet());
    }

    private static void knock(String address) {
      Programs.run(Duration.ofMinutes(1), "", "bash", "-c", ": > /dev/tcp/" + address + "/9");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"192.0.2.", "2001:db8::"})
  void aRefusedConnectionCountsAsAPacketAndAFlushedRecordIsRestored(String network) {
    String output =
        Programs.output(
            Duration.ofMinutes(2),
            "",
            "unshare",
            "-n",
            "bash",
            "-c",
            "ip link set lo up && ip address add ${0}1 dev lo nodad && exec \"$@\" $0",
            network,
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            Probe.class.getName());
    assertThat(output.lines())
        .containsExactly(
            "false", "[" + network + "1 true, " + network + "2 false]", "[]", "[" + network + "1]");
  }
}
