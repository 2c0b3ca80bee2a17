package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Creates Secrets in a cluster, and inspects how etcd stores them. */
record Secrets(Cluster cluster) {
  static final String KEY_FILE = "/etc/kubernetes/pki/encryption/config.yaml";
  static final String PLAIN = "plain";

  void create(String name) {
    cluster.kubectl(
        "create secret generic %1$s --from-literal=password=value-of-%1$s".formatted(name));
  }

  /** The names of the keys with which etcd stores Secrets, and {@link #PLAIN} if some have none. */
  List<String> storedWith() {
    return cluster
        .on(
            "m1",
            Cluster.etcdctl("get --prefix /registry/secrets/ -w fields")
                + " | grep '^\"Value\"' | cut -c1-80")
        .lines()
        .map(line -> line.contains("\"k8s:enc:secretbox:v1:") ? line.split(":", -1)[5] : PLAIN)
        .distinct()
        .toList();
  }

  /**
   * Asserts that one key encrypts all Secrets and is the only one on each master; returns its name.
   */
  String areEncrypted(List<String> masters) {
    List<String> keys = storedWith();
    assertThat(keys).singleElement().asString().startsWith("key-");
    for (String master : masters) {
      assertThat(
              cluster
                  .on(
                      master,
                      "stat -c %a " + KEY_FILE + "; grep -o 'key-[0-9]*-[0-9a-f]*' " + KEY_FILE)
                  .lines())
          .containsExactly("600", keys.getFirst());
    }
    return keys.getFirst();
  }

  /** Asserts that the API server of each master returns the Secret {@code name}. */
  void isReadable(String name, List<String> masters) {
    for (String master : masters) {
      assertThat(
              cluster.kubectlOn(
                  master,
                  "--server https://127.0.0.1:6443 get secret "
                      + name
                      + " -o jsonpath='{.data.password}' | base64 -d"))
          .isEqualTo("value-of-" + name);
    }
  }

  /** Asserts that the key is not in the output, on the control machine or in a ConfigMap. */
  void keyIsOnlyOnMasters(Program.Result run) throws IOException {
    String key = cluster.on("m1", "sed -n 's/.*secret: \"\\(.*\\)\".*/\\1/p' " + KEY_FILE).strip();
    assertThat(key).hasSize(44);
    assertThat(run.out() + run.err() + cluster.kubectl("get configmaps -A -o yaml"))
        .doesNotContain(key);
    try (Stream<Path> files =
        Files.walk(cluster.playground.clusterFile().resolveSibling(".mainstay"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).contains(key))
            .as(file.toString())
            .isFalse();
      }
    }
  }
}
