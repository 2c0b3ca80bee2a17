package dev.mainstay.cluster.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The scripts that list and renew certificates. */
final class CertificateScriptsIT extends ScriptSandbox {
  private String renew(String arguments) throws IOException {
    return fed("certificates/renew-certificates", "config", arguments);
  }

  @Test
  void backsUpCertificatesBeforeARenewalAndKeepsFiveBackups() throws Exception {
    Result result =
        sandbox(
            REAL_CERTIFICATES
                + """
                mkdir -p /var/lib/mainstay/backup/certificates-2000010{1..7}T000000Z /var/lib/mainstay/backup/etcd-1
                mount -t tmpfs sandbox /root
                echo client-key-data: old > /etc/kubernetes/admin.conf
                install -D /etc/kubernetes/admin.conf /root/.kube/config
                cp /etc/kubernetes/pki/apiserver.crt /run/before
                echo 'issue apiserver ca "-5 minutes" "365 days"; echo client-key-data: new > /etc/kubernetes/admin.conf' > /run/kubeadm
                %s
                cat /run/calls
                cd /var/lib/mainstay/backup
                ls | wc -l
                ls -d etcd-1
                stat -c %%a certificates-20[2-9]*
                cmp certificates-20[2-9]*/pki/apiserver.crt /run/before
                cmp -s /etc/kubernetes/pki/apiserver.crt /run/before || echo renewed
                stat -c %%a /etc/kubernetes/pki/apiserver.key
                cat /root/.kube/config
                """
                    .formatted(renew("serve apiserver")));
    assertThat(result.err()).isEmpty();
    assertThat(result.out())
        .isEqualTo(
            "kubeadm certs renew apiserver\n6\netcd-1\n700\nrenewed\n600\nclient-key-data: new\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true | apiserver | apiserver was not renewed
          issue apiserver ca -1day -1hour | apiserver | certificate has expired
          issue apiserver etcd/ca -1day 1day | apiserver | unable to get local issuer
          issue apiserver ca -1day 1day subjectAltName=DNS:m1.demo.internal | apiserver | apiserver lost DNS:k8s.example.com
          issue apiserver ca -1day 1day subjectAltName=DNS:k8s.example.com | apiserver-for-more-names | apiserver lost DNS:m1.demo.internal
          issue apiserver ca -1day 1day basicConstraints=CA:TRUE | apiserver | apiserver gained CA:TRUE
          issue apiserver ca -1day 1day; echo other > /etc/kubernetes/pki/sa.key | apiserver | the CA files have changed
          """)
  void installsNothingThatFailsVerification(String kubeadm, String name, String message)
      throws Exception {
    Result result =
        sandbox(
            REAL_CERTIFICATES
                + """
                cp -r /etc/kubernetes /run/before
                echo '%s' > /run/kubeadm
                %s; echo $?
                diff -r /etc/kubernetes /run/before
                """
                    .formatted(kubeadm, renew("serve " + name)));
    assertThat(result.out()).isEqualTo("1\n");
    assertThat(result.err()).contains("renewal-verification-failed", message);
  }

  @Test
  void aNameThatLeftTheClusterFileMayDisappear() throws Exception {
    Result result =
        sandbox(
            REAL_CERTIFICATES
                + """
                echo 'issue apiserver ca -1day 1day subjectAltName=DNS:m1.demo.internal,DNS:new.example.com' > /run/kubeadm
                %s; echo $?
                """
                    .formatted(renew("serve apiserver-for-more-names")));
    assertThat(result).isEqualTo(new Result("0\n", ""));
  }

  @Test
  void keepsTheKubeletCertificateWhenTheInputHasNone() throws Exception {
    Path nothing = input("bm90aGluZwo=");
    Result result =
        sandbox(
            """
            mkdir -p /var/lib/kubelet/pki
            echo pair > /var/lib/kubelet/pki/kubelet-client-current.pem
            %s %s client < %s; echo $?
            cat /var/lib/kubelet/pki/kubelet-client-current.pem /run/calls
            """
                .formatted(script("certificates/renew-kubelet"), sha256("bm90aGluZwo="), nothing));
    assertThat(result.out()).isEqualTo("1\npair\n");
    assertThat(result.err()).isEqualTo("the received data contains no certificate\n");
  }

  @Test
  void noPrivateKeyIsPrintedWithTheCertificates() throws Exception {
    Result result =
        sandbox(
            """
            mkdir -p /var/lib/kubelet/pki
            printf -- '-----BEGIN CERTIFICATE-----\nLEAF\n-----END CERTIFICATE-----\n-----BEGIN EC PRIVATE KEY-----\nSECRET\n-----END EC PRIVATE KEY-----\n' > /var/lib/kubelet/pki/kubelet-client-current.pem
            printf 'users:\n- user:\n    client-certificate-data: Q0VSVA==\n    client-key-data: U0VDUkVU\n' > /etc/kubernetes/admin.conf
            %s served
            """
                .formatted(script("certificates/certificates")));
    assertThat(result.err()).isEmpty();
    assertThat(result.out())
        .contains("certificate /var/lib/kubelet/pki/kubelet-client-current.pem LEAF\n")
        .contains("kubeconfig /etc/kubernetes/admin.conf Q0VSVA==\n")
        .endsWith("end\n")
        .doesNotContain("SECRET", "U0VDUkVU");
  }
}
