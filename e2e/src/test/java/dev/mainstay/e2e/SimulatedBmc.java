package dev.mainstay.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** OpenIPMI's simulator as the BMC of one playground host. Its power hook stops that host. */
final class SimulatedBmc implements AutoCloseable {
  static final String PASSWORD = "e2e-secret";
  private static final Path PROGRAMS =
      Path.of(System.getenv("XDG_CACHE_HOME"), "mainstay", "ipmi", "usr");

  private final Process simulator;

  /**
   * Listens on a UDP port of {@code address}, which is this machine's on the playground's bridge.
   */
  SimulatedBmc(Path directory, PowerSwitch power, String host, String address, int port)
      throws IOException {
    Files.createDirectories(directory);
    Path hook =
        Files.writeString(
            directory.resolve("power.sh"),
            """
            #!/bin/sh
            off=${0%%/*}/off
            case $* in
              'get power') if [ -e "$off" ]; then echo power:0; else echo power:1; fi ;;
              # ipmitool repeats a request while this is slow.
              'set power 0') [ -e "$off" ] || curl -fsS --noproxy '*' %s && touch "$off" ;;
              *) exit 1 ;;
            esac
            """
                .formatted(power.url(host)));
    Files.setPosixFilePermissions(hook, PosixFilePermissions.fromString("rwx------"));
    Path lan =
        Files.writeString(
            directory.resolve("lan.conf"),
            """
            name "%s"
            set_working_mc 0x20
            startlan 1
              addr %s %d
              priv_limit admin
              allowed_auths_admin md5
              guid a123456789abcdefa123456789abcdef
            endlan
            chassis_control "%s"
            user 2 true "admin" "%s" admin 10 md5
            """
                .formatted(host, address, port, hook, PASSWORD));
    Path commands =
        Files.writeString(
            directory.resolve("bmc.emu"),
            """
            mc_setbmc 0x20
            mc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02
            mc_enable 0x20
            """);
    ProcessBuilder builder =
        new ProcessBuilder(
                PROGRAMS.resolve("bin/ipmi_sim").toString(),
                "-n",
                "-c",
                lan.toString(),
                "-f",
                commands.toString(),
                "-s",
                directory.toString())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile());
    builder
        .environment()
        .put(
            "LD_LIBRARY_PATH",
            PROGRAMS + "/lib/x86_64-linux-gnu:" + PROGRAMS + "/lib/aarch64-linux-gnu");
    simulator = builder.start();
  }

  @Override
  public void close() {
    simulator.destroyForcibly();
  }
}
