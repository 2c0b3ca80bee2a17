package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;
import static dev.mainstay.model.file.Key.section;

import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.SshSpec;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Declares the {@code ssh} keys of the cluster and of a node. */
final class SshKeys {
  /** SSH settings with those that they inherit. Only the differences are stored. */
  record Login(SshSpec own, SshSpec inherited) {
    private <T> Optional<T> ifDifferent(Function<SshSpec, T> setting) {
      return Optional.of(setting.apply(own))
          .filter(value -> !value.equals(setting.apply(inherited)));
    }
  }

  static final List<Key<SshSpec.Jump>> JUMP =
      List.of(
          key("address", Type.HOST, "The address of the jump host.")
              .required()
              .elsewhereCalled("ip", "host", "hostname", "ipaddress", "privateaddress")
              .storedAs(SshSpec.Jump::address),
          key(
                  "user",
                  Type.STRING,
                  "The user account on the jump host. `ssh.user` does not apply to the jump host.")
              .byDefault(SshSpec.DEFAULT_USER)
              .defaultRule("A `User` in ssh_config overrides this default.")
              .elsewhereCalled("username", "sshuser", "sshusername")
              .storedAs(jump -> unlessFromSshConfig(jump, jump.defaults().user(), jump.user())),
          key("port", Type.PORT, "The SSH port of the jump host.")
              .byDefault(SshSpec.DEFAULT_PORT)
              .defaultRule("A `Port` in ssh_config overrides this default.")
              .storedAs(jump -> unlessFromSshConfig(jump, jump.defaults().port(), jump.port())),
          key(
                  "key",
                  Type.PATH,
                  "The private key file for logging in to the jump host. `ssh.key` does not apply"
                      + " to the jump host.")
              .defaultRule("The keys that the `ssh` command would use.")
              .elsewhereCalled("keypath", "keyfile", "identityfile", "privatekey")
              .notStored());

  static final List<Key<Login>> LOGIN =
      List.of(
          key(
                  "user",
                  Type.STRING,
                  "The user account that Mainstay logs in as. An account other than root must be"
                      + " able to use sudo.")
              .byDefault(SshSpec.DEFAULT_USER)
              .defaultRule("A `User` in ssh_config overrides this default.")
              .elsewhereCalled("username", "sshuser", "sshusername")
              .example("ssh: {user: admin}")
              .storedAs(login -> login.ifDifferent(SshSpec::user)),
          key("port", Type.PORT, "The port of the SSH server.")
              .byDefault(SshSpec.DEFAULT_PORT)
              .defaultRule("A `Port` in ssh_config overrides this default.")
              .example("ssh: {port: 2222}")
              .storedAs(login -> login.ifDifferent(SshSpec::port)),
          section("jump", "A jump host (bastion) through which Mainstay connects.")
              .elsewhereCalled("bastion", "proxyjump", "jumphost")
              .example(
                  "ssh:\n"
                      + "  jump: {address: 203.0.113.1, user: ops, port: 2222, key:"
                      + " ~/.ssh/bastion}")
              .containing(login -> login.ifDifferent(SshSpec::jump).flatMap(jump -> jump), JUMP),
          key(
                  "key",
                  Type.PATH,
                  "The private key file for logging in to the hosts. To use a key from the SSH"
                      + " agent, specify that key's `.pub` file instead.")
              .defaultRule("The keys that the `ssh` command would use.")
              .elsewhereCalled("keypath", "keyfile", "identityfile", "privatekey")
              .example("ssh: {key: ~/.ssh/id_ed25519}")
              .notStored(),
          key(
                  "address",
                  Type.HOST,
                  "The address that Mainstay connects to with SSH. Set it if Mainstay must use a"
                      + " different address than the one at which the other nodes reach the node."
                      + " You can set it only under a node, as in the example, and not in the"
                      + " top-level `ssh` settings.")
              .defaultRule("The node's `address`.")
              .elsewhereCalled("ip", "host", "hostname", "ipaddress", "privateaddress")
              .example("masters:\n  m1: {address: 10.0.0.11, ssh: {address: 203.0.113.11}}")
              .storedAs(login -> login.own().destination()));

  static final Key<ClusterSpec> OF_CLUSTER =
      key(
              "ssh",
              Type.mapping(LOGIN),
              "The SSH settings that Mainstay uses to log in to the hosts. If you omit a setting,"
                  + " Mainstay looks it up in your ssh_config (`~/.ssh/config`).")
          .onChange("The change takes effect immediately.")
          .storedAs(spec -> Key.write(LOGIN, new Login(shared(spec), SshSpec.DEFAULT)));

  private SshKeys() {}

  /** The settings that are stored for the whole cluster: those of its first master. */
  static SshSpec shared(ClusterSpec spec) {
    return spec.masters().getFirst().ssh().ofAnotherHost();
  }

  /** An alias gets its settings from ssh_config, which a stored default would override. */
  private static Optional<Object> unlessFromSshConfig(
      SshSpec.Jump jump, boolean isDefault, Object value) {
    return isDefault && Address.parse(jump.address()).isEmpty()
        ? Optional.empty()
        : Optional.of(value);
  }
}
