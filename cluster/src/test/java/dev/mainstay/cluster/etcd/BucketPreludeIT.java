package dev.mainstay.cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.Scripts;
import org.junit.jupiter.api.Test;

/** The cases that the real S3 server of {@link UploadScriptIT} does not produce. */
final class BucketPreludeIT extends ScriptSandbox {
  private Result withPrelude(String commands) throws Exception {
    return sandbox(
        Scripts.resource("etcd/prelude-bucket.sh")
            + "fail() { echo \"$2\"; exit 1; }; identity() { :; }\n"
            + commands);
  }

  private Result list(String secondPageQuery) throws Exception {
    return withPrelude(
        """
        bucket_work=/run bucket_url=url bucket_prefix=k8s/
        bucket_request() {
          case $* in
            *+*) fail signature "curl cannot sign $*" ;;
            *' %s '*) page='<Key>k8s/c</Key><IsTruncated>false</IsTruncated>' ;;
            *) page='<Key>k8s/a</Key><Key>k8s/b+</Key><IsTruncated>true</IsTruncated><NextContinuationToken>x+y</NextContinuationToken>' ;;
          esac
          echo "<ListBucketResult>$page" > /run/response
        }
        bucket_list ''
        """
            .formatted(secondPageQuery));
  }

  @Test
  void aListingNeverSendsAPlusSign() throws Exception {
    assertThat(list("start-after=k8s/a").out().lines()).containsExactly("a", "b+", "c");
  }

  @Test
  void aListingFailsIfTheServerRepeatsItsFirstPage() throws Exception {
    assertThat(list("never").out()).contains("does not advance");
  }

  @Test
  void findsTheCaBundleOfFedora() throws Exception {
    String bundle = "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem";
    assertThat(
            withPrelude(
                    "mount -t tmpfs none /etc && mkdir -p $(dirname %1$s) && echo ca > %1$s\nopen_bucket /dev/null /run; echo $bucket_ca"
                        .formatted(bundle))
                .out())
        .isEqualTo(bundle + "\n");
  }
}
