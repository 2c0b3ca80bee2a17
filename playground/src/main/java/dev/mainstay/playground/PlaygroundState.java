package dev.mainstay.playground;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The directory of a playground: its record, keys and cluster file, and the parts of each host. */
record PlaygroundState(PlaygroundHome home, String name) {
  Path directory() {
    return home.playground(name);
  }

  Path clusterFile() {
    return directory().resolve("cluster.yaml");
  }

  Path keyFile() {
    return directory().resolve("id_ed25519");
  }

  Path recordFile() {
    return directory().resolve("playground.json");
  }

  /** A file of a host that {@link PlaygroundProvider} has created. */
  Path order(NodeName host, String suffix) {
    return directory().resolve("orders").resolve(host + "." + suffix);
  }

  KeyPair loginKey() {
    return KeyPair.provide(keyFile(), "mainstay playground " + name);
  }

  /** Known before the host boots, so that its first contact can be checked. */
  KeyPair hostKey(NodeName host) {
    return KeyPair.provide(directory().resolve("keys").resolve(host.value()), host.value());
  }

  void pin(NodeName host) {
    ClusterHome home = ClusterHome.beside(clusterFile(), new ClusterName(name));
    home.keepOutOfGit();
    new PinnedKeys(home.knownHosts()).pin(host, hostKey(host).withoutComment());
  }

  void writeClusterFile(PlaygroundRecord record, PlaygroundSpec spec) {
    loginKey();
    record.hosts().forEach(host -> pin(host.name()));
    if (Files.exists(clusterFile())) {
      return;
    }
    LocalFiles.write(
        clusterFile(),
        ClusterFile.text(
            name, spec.kubernetes(), spec.families(), keyFile().toAbsolutePath(), record.hosts()));
  }

  void editClusterFile(UnaryOperator<String> edit) {
    LocalFiles.replace(clusterFile(), edit.apply(LocalFiles.read(clusterFile())), "rw-r--r--");
  }

  /** Lists the directories of hosts, which works even if the record is damaged. */
  List<NodeName> hostsOnDisk() {
    Path folder = directory().resolve("hosts");
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    return LocalFiles.list(folder).stream()
        .filter(Files::isDirectory)
        .map(host -> host.getFileName().toString())
        .filter(NodeName::isValid)
        .map(NodeName::new)
        .sorted()
        .toList();
  }

  Bridge bridge() {
    return new Bridge(MachineNames.bridge(name), directory());
  }

  HostDisk disk(NodeName host) {
    return new HostDisk(directory().resolve("hosts").resolve(host.value()));
  }

  HostProcess process(NodeName host) {
    return new HostProcess(name, host, MachineNames.machine(name, host), disk(host));
  }

  String cable(NodeName host) {
    return MachineNames.cable(MachineNames.machine(name, host));
  }

  PlaygroundHost now(PlaygroundRecord.Host host) {
    HostState state =
        process(host.name()).supervisor().isEmpty()
            ? HostState.STOPPED
            : Files.exists(disk(host.name()).cut()) ? HostState.CUT : HostState.RUNNING;
    return new PlaygroundHost(host.name(), host.role(), host.address(), state);
  }

  PlaygroundRecord record() {
    return PlaygroundRecord.read(recordFile()).orElseThrow(this::absence);
  }

  PlaygroundRecord.Host known(PlaygroundRecord record, NodeName host) {
    return record
        .host(host)
        .orElseThrow(() ->
            new PlaygroundException(
                PlaygroundError.PLAYGROUND_HOST_NOT_FOUND,
                "the playground " + name + " has no host named " + host,
                "Choose one of its hosts: "
                    + record.hosts().stream()
                        .map(each -> each.name().value())
                        .collect(Collectors.joining(", "))
                    + "."));
  }

  PlaygroundException absence() {
    List<String> present = names(home);
    return new PlaygroundException(
        PlaygroundError.PLAYGROUND_NOT_FOUND,
        "there is no playground named " + name,
        Message.of(
            "Run %s to create it.%s",
            mainstay("playground up --name " + name),
            present.isEmpty()
                ? ""
                : " To use an existing playground, pass `--name` with one of: "
                    + String.join(", ", present)
                    + "."));
  }

  static List<String> names(PlaygroundHome home) {
    if (!Files.isDirectory(home.state())) {
      return List.of();
    }
    return LocalFiles.list(home.state()).stream()
        .map(folder -> folder.getFileName().toString())
        .filter(NodeName::isValid)
        .filter(name -> Files.exists(new PlaygroundState(home, name).recordFile()))
        .sorted()
        .toList();
  }
}
