package dev.mainstay.bundle.tools;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Command;
import dev.mainstay.model.Architecture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The host tools, downloaded from Debian's archive. */
@Tag("root")
@Tag("apt")
@Tag("qemu")
final class HostToolsIT {
  private static final Map<String, String> ENVIRONMENT = System.getenv();

  @TempDir private Path work;

  @ParameterizedTest
  @EnumSource
  void runWhereThereIsNothingButAShell(Architecture architecture) throws Exception {
    assertThat(run("id", "-u"))
        .as("chroot needs root; exclude the tag \"root\" to run as another user")
        .isEqualTo("0");
    SharedHostTools tools = SharedHostTools.of(architecture);
    Path root = work.resolve("root");
    Path folder = Files.createDirectories(root.resolve(HostTools.FOLDER.substring(1)));
    HostTools.Archive made = tools.archive();
    run("tar", "-xzf", made.file().toString(), "-C", folder.toString());
    Files.createDirectories(root.resolve("bin"));
    Files.copy(tools.shell(), root.resolve("bin/sh"));
    Files.createDirectories(root.resolve("etc"));
    Files.writeString(root.resolve("etc/hosts"), "192.0.2.1 m1.demo.internal\n");
    Files.writeString(
        root.resolve("etc/haproxy.cfg"),
        """
        defaults
            mode tcp
            timeout connect 1s
            timeout client 1s
            timeout server 1s
        listen api
            bind 127.0.0.1:7443
            server m1 ipv4@m1.demo.internal:6443 check ssl verify none
        """);

    boolean isEmulated = architecture != Architecture.here();
    if (isEmulated) {
      Path qemu = Path.of("/usr/bin/qemu-" + architecture.machine() + "-static");
      assertThat(qemu)
          .as("this test needs QEMU: install the Debian package qemu-user-static")
          .isExecutable();
      Files.copy(qemu, root.resolve("bin/qemu"));
    }
    List<String> inside =
        isEmulated
            ? List.of("chroot", root.toString(), "/bin/qemu")
            : List.of("chroot", root.toString());
    assertThat(run(inside, "haproxy", "-c", "-V", "-f", "/etc/haproxy.cfg")).contains("valid");
    assertThat(run(inside, "socat", "-V")).contains("socat version");
    assertThat(run(inside, "openssl", "version")).contains("OpenSSL 3");
    assertThat(run(inside, "../libexec/curl", "--help", "all")).contains("--aws-sigv4");
    assertThat(run(inside, "../libexec/age", "--version")).contains("1.");
    for (String program : List.of("ip", "ss")) {
      assertThat(run(inside, program, "-V")).contains("iproute2");
    }
    for (String program : List.of("mount", "umount", "losetup", "nsenter")) {
      assertThat(run(inside, program, "-V")).contains("util-linux");
    }
    if (!isEmulated) { // which knows nothing of the kernel's packet filter
      assertThat(run(inside, "conntrack", "--version")).contains("conntrack v");
      assertThat(run(inside, "nft", "--version")).contains("nftables v");
      assertThat(run(inside, "iptables", "--version")).contains("(nf_tables)");
      assertThat(run(inside, "iptables", "-m", "comment", "--help")).contains("--comment COMMENT");
    }
    assertThat(made.origin()).contains("haproxy " + made.version());
    assertThat(folder.resolve("share/doc/libssl3t64/copyright")).isNotEmptyFile();
  }

  private String run(List<String> inside, String program, String... arguments) throws Exception {
    return run(
        Stream.of(inside, List.of(HostTools.FOLDER + "/bin/" + program), List.of(arguments))
            .flatMap(List::stream)
            .toArray(String[]::new));
  }

  private String run(String... line) throws IOException, InterruptedException {
    return String.join("\n", new Command(List.of(line), work, ENVIRONMENT).lines(""));
  }
}
