package dev.mainstay.cluster.nodes.preparation;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.Preparation;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.LocalFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.HostSpec;
import dev.mainstay.model.NodeSpec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Compares hosts with their {@code host} settings. */
public final class FindPreparation {
  private static final String SYSCTLS = "/etc/sysctl.d/99-zz-mainstay-host.conf";
  private static final String MODULES = "/etc/modules-load.d/mainstay-host.conf";
  private static final String RESTART = "restart containerd";
  private static final String SCRIPT = "script";
  private static final String HEADER =
      "# Written by Mainstay from the `host` key of the cluster file.\n";

  private final ClusterSpec spec;
  private final Map<Path, String> contents = new HashMap<>();
  private final Map<Path, Failure> unreadable = new HashMap<>();

  /**
   * What one host needs.
   *
   * @param phrases one for each change; empty if the host needs nothing
   */
  public record Difference(List<HostFile> files, Optional<HostFile> script, List<String> phrases) {
    /** Whether it may interrupt the pods of a running node. */
    boolean isDisruptive() {
      return script.filter(file -> !file.isAbsent()).isPresent() || phrases.contains(RESTART);
    }
  }

  /** Reads the local files. One that cannot be read fails only the nodes that need it. */
  public FindPreparation(ClusterSpec spec) {
    this.spec = spec;
    spec.nodes().stream()
        .map(node -> spec.settingsOf(node).host())
        .flatMap(host ->
            Stream.concat(
                host.prepare().stream(), host.files().values().stream().map(file -> file.source())))
        .distinct()
        .forEach(file -> {
          try {
            contents.put(file, LocalFile.read(file));
          } catch (Failure.InvalidFile failure) {
            unreadable.put(file, failure);
          }
        });
  }

  /** Throws {@link Failure.InvalidFile} if a local file cannot be read. */
  public Difference of(NodeSpec node, HostFacts host) {
    HostSpec wanted = spec.settingsOf(node).host();
    Preparation has = host.runtime().preparation();
    Map<String, HostFile> all = new TreeMap<>();
    has.files().forEach(path -> all.put(path, HostFile.absent(path)));
    files(wanted).forEach(file -> all.put(file.path(), file));
    List<HostFile> files =
        all.values().stream()
            .filter(file ->
                file.isAbsent()
                    || !has.files().contains(file.path())
                    || !host.installed().matches(file))
            .toList();
    Optional<HostFile> script =
        wanted.prepare().isPresent()
            ? wanted.prepare().map(this::script).filter(file -> !file.sha256().equals(has.script()))
            : Optional.of(HostFile.absent(SCRIPT)).filter(_ -> !has.script().isEmpty());

    List<String> phrases = new ArrayList<>();
    files.forEach(file -> phrases.add(phrase(file, wanted)));
    script.ifPresent(_ ->
        phrases.add(
            wanted
                .prepare()
                .map(path -> "run " + path.getFileName())
                .orElse("delete the record of the prepare script")));
    has.unloadedModules()
        .forEach(module -> phrases.add("load the kernel module " + module + " again"));
    has.changedSysctls()
        .forEach(parameter -> phrases.add("change the kernel parameter " + parameter));
    if (files.stream().anyMatch(file -> file.path().startsWith(HostPaths.CONTAINERD_DROP_INS + "/"))
        && host.isProvisioned()) {
      phrases.add(RESTART);
    }
    if (phrases.isEmpty() && has.isUnfinished()) {
      phrases.add("finish the preparation that an earlier run started");
    }
    return new Difference(files, script, phrases);
  }

  private List<HostFile> files(HostSpec host) {
    List<HostFile> files = new ArrayList<>();
    // stat prints a mode without leading zeros
    host.files()
        .forEach((path, file) ->
            files.add(
                new HostFile(
                    path,
                    file.mode().replaceFirst("^00?", ""),
                    read(file.source()),
                    HostFile.BYTES)));
    if (!host.sysctls().isEmpty()) {
      files.add(new HostFile(SYSCTLS, "644", HEADER + String.join("\n", assignments(host)) + "\n"));
    }
    if (!host.modules().isEmpty()) {
      files.add(new HostFile(MODULES, "644", HEADER + String.join("\n", host.modules()) + "\n"));
    }
    return files;
  }

  private static List<String> assignments(HostSpec host) {
    return host.sysctls().entrySet().stream()
        .map(entry -> entry.getKey() + " = " + entry.getValue())
        .toList();
  }

  private HostFile script(Path file) {
    return new HostFile(SCRIPT, "600", LocalFile.asScript(read(file)), HostFile.BYTES);
  }

  private String read(Path file) {
    return Optional.ofNullable(contents.get(file))
        .orElseThrow(() -> Objects.requireNonNull(unreadable.get(file)));
  }

  private static String phrase(HostFile file, HostSpec host) {
    return switch (file.path()) {
      case SYSCTLS ->
          file.isAbsent()
              ? "restore the original kernel parameters"
              : "set " + String.join(", ", assignments(host));
      case MODULES ->
          file.isAbsent()
              ? "stop loading kernel modules"
              : "load " + String.join(", ", host.modules());
      default -> (file.isAbsent() ? "restore or remove " : "write ") + file.path();
    };
  }
}
