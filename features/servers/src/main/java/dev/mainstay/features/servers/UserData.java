package dev.mainstay.features.servers;

import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.SshSpec;
import dev.mainstay.ssh.GeneratedKey;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.json.JsonMapper;

/**
 * The configuration for cloud-init. Every process on the server can read it later, so its only
 * secret is a short-lived key.
 */
final class UserData {
  private UserData() {}

  static String of(GeneratedKey firstKey, SshSpec ssh, List<String> authorizedKeys) {
    boolean isRoot = ssh.user().equals("root");
    Map<String, Object> account =
        new TreeMap<>(Map.of("name", ssh.user(), "ssh_authorized_keys", authorizedKeys));
    if (!isRoot) {
      account.putAll(Map.of("sudo", "ALL=(ALL) NOPASSWD:ALL", "shell", "/bin/bash"));
    }
    Map<String, Object> config = new TreeMap<>();
    config.put(
        "ssh_keys",
        Map.of("ed25519_private", firstKey.privateKey(), "ed25519_public", firstKey.publicKey()));
    config.put("ssh_deletekeys", true);
    config.put("disable_root", !isRoot);
    config.put("users", List.of(account));
    config.put("manage_etc_hosts", false);
    if (ssh.port() != SshSpec.DEFAULT_PORT) {
      config.put("write_files", List.of(portScript(ssh.port())));
    }
    return "#cloud-config\n" + JsonMapper.shared().writeValueAsString(config) + "\n";
  }

  /** The key {@code runcmd} would replace the commands of the image and of the provider. */
  private static Map<String, String> portScript(int port) {
    return Map.of(
        "path",
        "/var/lib/cloud/scripts/per-instance/mainstay-ssh-port",
        "permissions",
        "0700",
        "content",
        "#!/bin/bash\nset -- " + port + "\n" + Scripts.script("servers/ssh-port"));
  }
}
