package dev.mainstay.cluster.servers;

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

  static String of(GeneratedKey firstKey, String user, List<String> authorizedKeys) {
    boolean isRoot = user.equals("root");
    Map<String, Object> account =
        new TreeMap<>(Map.of("name", user, "ssh_authorized_keys", authorizedKeys));
    if (!isRoot) {
      account.putAll(Map.of("sudo", "ALL=(ALL) NOPASSWD:ALL", "shell", "/bin/bash"));
    }
    return "#cloud-config\n"
        + JsonMapper.shared()
            .writeValueAsString(
                new TreeMap<>(
                    Map.of(
                        "ssh_keys",
                        Map.of(
                            "ed25519_private",
                            firstKey.privateKey(),
                            "ed25519_public",
                            firstKey.publicKey()),
                        "ssh_deletekeys",
                        true,
                        "disable_root",
                        !isRoot,
                        "users",
                        List.of(account),
                        "manage_etc_hosts",
                        false)))
        + "\n";
  }
}
