package dev.mainstay.cluster.etcd.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A restore switches the encryption keys for Secrets together with the data. */
final class RestoreEncryptionIT extends ScriptSandbox {
  private static final String MASTER =
      RestoreScriptsIT.STOPPED_ETCD
          + """
          config=/etc/kubernetes/pki/encryption/config.yaml
          mkdir -p ${config%/*} /etc/kubernetes/manifests
          echo current > $config
          echo "- --encryption-provider-config=$config" > /etc/kubernetes/manifests/kube-apiserver.yaml
          """;

  private String prepare() throws IOException {
    return fed("etcd/prepare-encryption", "of the backup\n", "r1") + "\n";
  }

  private String step(String name) throws IOException {
    return script("etcd/restore/" + name) + " r1 > /dev/null\n";
  }

  @Test
  void theOldKeysAreArchivedWithTheOldData() throws Exception {
    Result result =
        sandbox(
            MASTER
                + prepare()
                + "cat $config\n"
                + step("swap")
                // a swap that was interrupted before it recorded its stage runs again
                + "echo 'r1 abc stopped' > /var/lib/mainstay/etcd-restore/state\n"
                + step("swap")
                + "cat $config; stat -c %a $config\n"
                + "echo 'r1 abc started' > /var/lib/mainstay/etcd-restore/state\n"
                + step("finish")
                + "cat /var/lib/mainstay/backup/etcd-r1/encryption-config.yaml\n"
                + "ls /var/lib/mainstay/etcd-restore\n");
    assertThat(result.out())
        .as(result.err())
        .isEqualTo("current\nof the backup\n600\ncurrent\nstate\n");
  }

  @Test
  void undoBringsTheOldKeysBack() throws Exception {
    Result result =
        sandbox(
            MASTER
                + prepare()
                + step("swap")
                + step("undo")
                + "cat $config; ls /var/lib/mainstay/etcd-restore\n");
    assertThat(result.out()).as(result.err()).isEqualTo("current\n");
  }

  @Test
  void aBackupWithoutKeysLeavesThoseOfTheMaster() throws Exception {
    assertThat(sandbox(MASTER + step("swap") + "cat $config\n").out()).isEqualTo("current\n");
  }

  @Test
  void encryptedSecretsAreRefusedIfTheApiServerCouldNotReadThem() throws Exception {
    Result result =
        sandbox(
            MASTER
                + ": > /etc/kubernetes/manifests/kube-apiserver.yaml\n"
                + prepare()
                + "echo $?\n");
    assertThat(result.out()).isEqualTo("6\n");
    assertThat(result.err()).contains("backup-needs-encryption");
  }
}
