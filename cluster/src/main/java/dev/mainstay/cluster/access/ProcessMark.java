package dev.mainstay.cluster.access;

import dev.mainstay.cluster.remote.HostFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Uniquely identifies one process on one machine, in a form that is safe as a file name: {@code
 * PID.START.NAMESPACE@HOST}. A process ID alone is not enough, because IDs are reused and differ
 * between containers and machines that share a directory.
 *
 * @param start the start time: kernel ticks since boot on Linux, and epoch milliseconds elsewhere
 * @param namespace the kernel's ID of the PID namespace
 */
public record ProcessMark(long pid, String start, String namespace, String host) {
  private static final Pattern TEXT =
      Pattern.compile("(\\d{1,18})\\.(\\d{1,20})\\.(\\d{1,20})@(.+)");
  private static final Path PROCESSES = Path.of("/proc");

  /** Other systems tell less, and know no namespaces. */
  private static final boolean IS_LINUX = Files.exists(PROCESSES.resolve("self/stat"));

  private static final Path MACHINE_ID = Path.of("/etc/machine-id");

  /** The mark of this process. */
  public static ProcessMark ofThisProcess() {
    long pid = ProcessHandle.current().pid();
    return new ProcessMark(pid, start(pid).orElseThrow(), thisNamespace(), thisHost());
  }

  /** The mark that {@code text} spells, or empty where it is none. */
  public static Optional<ProcessMark> parse(String text) {
    Matcher matcher = TEXT.matcher(text);
    return matcher.matches()
        ? Optional.of(
            new ProcessMark(
                Long.parseLong(matcher.group(1)),
                matcher.group(2),
                matcher.group(3),
                matcher.group(4)))
        : Optional.empty();
  }

  /** Whether it ran where this process runs, and is no more; of others nothing is known. */
  public boolean hasEnded() {
    return host.equals(thisHost())
        && namespace.equals(thisNamespace())
        && start(pid).filter(start::equals).isEmpty();
  }

  /** Its name, and a digest of its machine id: many machines have the same name. */
  private static String thisHost() {
    if (!IS_LINUX) {
      return nameAmongOthers();
    }
    try {
      String name = cleaned(Files.readString(PROCESSES.resolve("sys/kernel/hostname")));
      return Files.isReadable(MACHINE_ID)
          ? name + "-" + HostFile.sha256(Files.readString(MACHINE_ID)).substring(0, 8)
          : name;
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  static String nameAmongOthers() {
    try {
      return cleaned(InetAddress.getLocalHost().getHostName());
    } catch (UnknownHostException nameless) {
      return "localhost";
    }
  }

  private static String cleaned(String name) {
    return name.strip().replaceAll("[^A-Za-z0-9._-]", "_");
  }

  private static String thisNamespace() {
    if (!IS_LINUX) {
      return "0";
    }
    try {
      // pid:[4026531836]
      return Files.readSymbolicLink(PROCESSES.resolve("self/ns/pid"))
          .toString()
          .replaceAll("\\D", "");
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  /** Empty where there is no such process, or one that only waits to be reaped. */
  private static Optional<String> start(long pid) {
    if (!IS_LINUX) {
      return startByClock(pid);
    }
    try {
      String stat = Files.readString(PROCESSES.resolve(pid + "/stat"));
      // proc(5): the state is field 3, the start time field 22; field 2 may hold anything
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      return fields[0].equals("Z") ? Optional.empty() : Optional.of(fields[22 - 3]);
    } catch (IOException gone) {
      return Optional.empty();
    }
  }

  static Optional<String> startByClock(long pid) {
    return ProcessHandle.of(pid)
        .flatMap(process -> process.info().startInstant())
        .map(start -> String.valueOf(start.toEpochMilli()));
  }

  @Override
  public String toString() {
    return "%d.%s.%s@%s".formatted(pid, start, namespace, host);
  }
}
