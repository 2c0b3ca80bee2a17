package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.HostSpec;
import java.util.List;

/** Declares {@code host}. */
final class HostKeys {
  private static final String PRIVATE_FILE =
      "host:\n  files:\n    /etc/iscsi/iscsid.conf: {source: iscsid.conf, mode: \"600\"}";

  static final List<Key<HostSpec.File>> FILE =
      List.of(
          key("source", Type.PATH, "The file on the control machine.")
              .required()
              .example(PRIVATE_FILE)
              .storedAs(file -> StoredFiles.name("host", file.source())),
          key(
                  "mode",
                  Type.json("three octal digits", "string", "integer")
                      .with("pattern", "^0?[0-7]{3}$"),
                  "The permissions of the file, which belongs to root.")
              .byDefault(HostSpec.File.DEFAULT_MODE)
              .example(PRIVATE_FILE)
              .storedAs(HostSpec.File::mode));

  static final List<Key<HostSpec>> SETTINGS =
      List.of(
          key(
                  "sysctls",
                  Type.mapOf("mapping of kernel parameters to values", Type.SCALAR),
                  "Kernel parameters. A value that contradicts what Kubernetes needs is an error.")
              .example("host:\n  sysctls: {vm.max_map_count: 262144}")
              .onChange(
                  "Mainstay sets the new value. A parameter that you remove gets its original value"
                      + " back.")
              .storedAs(HostSpec::sysctls),
          key(
                  "modules",
                  Type.listOf("list of kernel modules", Type.STRING),
                  "Kernel modules to load, now and at every boot.")
              .example("host:\n  modules: [iscsi_tcp]")
              .onChange(
                  "Mainstay loads new modules. It unloads a module that you remove, if it had"
                      + " loaded the module and nothing uses it.")
              .storedAs(HostSpec::modules),
          key(
                  "files",
                  Type.mapOf(
                      "mapping of paths on the host to local files",
                      Type.either(Type.PATH, Type.mapping(FILE))),
                  "Files to copy to the host, of at most 4 MiB each. `PATH: SOURCE` is short for"
                      + " `PATH: {source: SOURCE}`.")
              .example("host:\n  files: {/etc/multipath.conf: multipath.conf}")
              .onChange(
                  "Mainstay writes the file, and restarts no service. If you remove an entry, the"
                      + " host gets its original file back, or the file is deleted.")
              .storedAs(host -> Key.writeEach(FILE, host.files())),
          key(
                  "prepare",
                  Type.PATH,
                  "A script that runs as root before the node joins. Without a `#!` line, it runs"
                      + " with `bash -e`.")
              .example("host: {prepare: prepare.sh}")
              .onChange(
                  "The script runs again whenever its content changes. Removing the key does not"
                      + " undo what the script did.")
              .storedAs(host -> host.prepare().map(script -> StoredFiles.name("host", script))));

  static final Key<ClusterSpec> HOST =
      key(
              "host",
              Type.mapping(SETTINGS),
              "The [preparation of all hosts](../tasks/prepare-hosts.md).")
          .storedAs(spec -> Key.write(SETTINGS, spec.host()));

  private HostKeys() {}
}
