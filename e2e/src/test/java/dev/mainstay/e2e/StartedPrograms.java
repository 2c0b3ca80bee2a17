package dev.mainstay.e2e;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Mutable: traces the programs that SSH commands start on a playground host. It replaces the host's
 * SSH server until it is closed. Attaching to that server would stop at every system call, which
 * slows a host until its probes fail.
 */
final class StartedPrograms implements AutoCloseable {
  /** Mainstay's command. The SSH server starts the programs before it, such as the login shell. */
  private static final String FIRST = "[\"bash\", \"-c\", \"read -r a";

  private final Cluster cluster;
  private final String host;
  private final Path log;
  private final Process strace;
  private int seen;

  StartedPrograms(Cluster cluster, String host, Path directory) throws IOException {
    this.cluster = cluster;
    this.host = host;
    this.log = directory.resolve(host);
    String namespace =
        cluster.on(host, "systemctl stop ssh; mkdir -p /run/sshd; readlink /proc/1/ns/pid").strip();
    long member =
        ProcessHandle.allProcesses()
            .mapToLong(ProcessHandle::pid)
            .filter(pid -> isInit(pid, namespace))
            .min()
            .orElseThrow();
    this.strace =
        new ProcessBuilder(
                "strace",
                "-fzqq",
                "--seccomp-bpf",
                "--trace=execve",
                "--signal=none",
                "--output=" + log,
                "nsenter",
                "--all",
                "--target=" + member,
                "/usr/sbin/sshd",
                "-D")
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    await().until(() -> cluster.tryOn(host, ": < /dev/tcp/127.0.0.1/22").exit() == 0);
  }

  private static boolean isInit(long pid, String namespace) {
    try {
      return Files.readSymbolicLink(Path.of("/proc/" + pid, "ns/pid")).toString().equals(namespace)
          && Files.readAllLines(Path.of("/proc/" + pid, "status"), ISO_8859_1).stream()
              .anyMatch(line -> line.matches("NSpid:.*\t1"));
    } catch (IOException exited) {
      return false;
    }
  }

  /** The names of the programs since the last call. */
  List<String> next() throws IOException {
    List<String> lines = Files.readAllLines(log, ISO_8859_1);
    List<String> added = lines.subList(seen, lines.size());
    seen = lines.size();
    return added.stream()
        .dropWhile(line -> !line.contains(FIRST))
        .filter(line -> line.contains(" execve(\""))
        .map(line -> line.replaceFirst(".*? execve\\(\"[^\"]*/([^\"/]*)\".*", "$1"))
        .toList();
  }

  @Override
  public void close() {
    strace.descendants().forEach(ProcessHandle::destroy);
    strace.destroy();
    await().until(() -> cluster.tryOn(host, ": < /dev/tcp/127.0.0.1/22").exit() != 0);
    cluster.on(host, "systemctl start ssh");
  }
}
