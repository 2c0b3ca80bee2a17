package dev.mainstay.cluster.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class DamageScriptIT extends ScriptSandbox {
  private static final String WORKER =
      """
      mkdir -p /etc/kubernetes/pki /var/lib/kubelet/pki
      echo provisioned > /etc/mainstay/stage
      touch /var/lib/kubelet/config.yaml
      cd /var/lib/kubelet/pki
      OPENSSL_CONF=/dev/null openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -keyout kubelet.key -out kubelet.crt 2> /dev/null
      cat kubelet.crt kubelet.key > kubelet-client-current.pem
      cp kubelet.crt /etc/kubernetes/pki/ca.crt
      cat > /etc/kubernetes/kubelet.conf << EOF
          certificate-authority-data: $(base64 -w0 kubelet.crt)
          server: https://api.demo.internal:7443
          client-certificate-data: $(base64 -w0 kubelet.crt)
          client-key-data: $(base64 -w0 kubelet.key)
      EOF
      """;

  private Damage damageAfter(String lines) throws Exception {
    Result result = sandbox(WORKER + lines + "\n" + script("certificates/certificates") + " disk");
    assertThat(result.err()).isEmpty();
    return HostCertificates.parse(result.out()).damage();
  }

  @Test
  void completeFilesAreNotDamaged() throws Exception {
    assertThat(damageAfter("")).isEqualTo(Damage.NONE);
  }

  @Test
  void findsEachKindOfDamageAndASpareCopy() throws Exception {
    assertThat(
            damageAfter(
                """
                mv /etc/kubernetes/pki/ca.crt /etc/mainstay/ca.crt
                truncate -s -40 /etc/kubernetes/kubelet.conf
                sed -i 2d kubelet.crt
                : > kubelet.key
                """))
        .isEqualTo(
            new Damage(
                Map.of(
                    "/etc/kubernetes/pki/ca.crt", Damage.Kind.MISSING,
                    "/etc/kubernetes/kubelet.conf", Damage.Kind.TRUNCATED,
                    "/var/lib/kubelet/pki/kubelet.crt", Damage.Kind.INVALID,
                    "/var/lib/kubelet/pki/kubelet.key", Damage.Kind.EMPTY),
                Set.of("/etc/kubernetes/pki/ca.crt")));
  }

  @Test
  void aPairThatLostItsKeyIsTruncated() throws Exception {
    assertThat(
            damageAfter(
                    """
                    sed -i -E 's|(client-[a-z]*)-data: .*|\\1: /var/lib/kubelet/pki/kubelet-client-current.pem|' /etc/kubernetes/kubelet.conf
                    cp kubelet.crt kubelet-client-current.pem
                    """)
                .files())
        .isEqualTo(Map.of(HostCertificates.KUBELET_CLIENT, Damage.Kind.TRUNCATED));
  }

  @Test
  void nothingIsRequiredOfAHostThatHasNotJoined() throws Exception {
    assertThat(damageAfter("echo started > /etc/mainstay/stage; rm kubelet.key"))
        .isEqualTo(Damage.NONE);
  }

  private KeyState keysAfter(String lines) throws Exception {
    Result result =
        sandbox(
            WORKER
                + "cd /etc/kubernetes/pki; cp $OLDPWD/kubelet.key sa.key\n"
                + lines
                + "\n"
                + script("certificates/certificates")
                + " disk");
    assertThat(result.err()).isEmpty();
    assertThat(result.out()).doesNotContain("PRIVATE");
    return HostCertificates.parse(result.out()).keys();
  }

  @Test
  void keysThatDifferOnlyInWhitespaceHaveTheSameDigest() throws Exception {
    Map<String, String> digests =
        keysAfter(
                "{ sed 's/$/\\r/' sa.key; echo; } > ca.key; sed 2s/./!/ sa.key >"
                    + " front-proxy-ca.key; cat sa.key sa.key > sa.pub")
            .digests();
    String key = digests.get("/etc/kubernetes/pki/sa.key");
    assertThat(key).hasSize(64).isEqualTo(digests.get("/etc/kubernetes/pki/ca.key"));
    assertThat(digests.get("/etc/kubernetes/pki/front-proxy-ca.key")).hasSize(64).isNotEqualTo(key);
    assertThat(digests).containsEntry("/etc/kubernetes/pki/sa.pub", KeyState.EXEMPT);
  }

  @Test
  void anInterruptedRepairStillNeedsItsRestart() throws Exception {
    assertThat(
            keysAfter("mkdir -p /var/lib/mainstay; echo etcd > /var/lib/mainstay/stale-keys")
                .staleComponents())
        .containsExactly("etcd");
  }
}
