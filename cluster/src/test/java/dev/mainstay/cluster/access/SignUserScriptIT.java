package dev.mainstay.cluster.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The script that asks the cluster to sign a certificate. */
final class SignUserScriptIT extends ScriptSandbox {
  /** Signs with a kubectl whose second {@code get} of the request returns {@code answer}. */
  private String signing(String answer) throws IOException {
    return """
    mkdir -p /etc/kubernetes/pki; echo CA > /etc/kubernetes/pki/ca.crt
    cat > /usr/local/bin/kubectl <<'EOF'
    #!/bin/bash
    shift 4
    while [ "$1" = --request-timeout ]; do shift 2; done
    echo "$*" >> /run/calls
    case $1 in
      get) [ ! -e /run/looked ] || echo -n '%s'; touch /run/looked ;;
    esac
    EOF
    %s; echo "exit $?"
    grep -c '^get' /run/calls
    grep -v '^get' /run/calls | sed 's|/run/mainstay/input.*|FILE|'
    ls /run/mainstay
    """
        .formatted(answer, fed("access/sign-user", "{}", "mainstay-1"));
  }

  @Test
  void deletesASignedRequest() throws Exception {
    assertThat(sandbox(signing("certificate Q0VSVA==")).out())
        .isEqualTo(
            """
            authority Q0EK
            certificate Q0VSVA==
            exit 0
            2
            create -f FILE
            certificate approve mainstay-1
            delete certificatesigningrequest mainstay-1 --ignore-not-found --wait=false
            """);
  }

  @Test
  void deletesARequestThatTheSignerRejected() throws Exception {
    Result refused = sandbox(signing("refused Failed: no such signer"));
    assertThat(refused.err())
        .isEqualTo("the cluster refused to sign the certificate: Failed: no such signer\n");
    assertThat(refused.out())
        .startsWith("exit 1\n")
        .endsWith("delete certificatesigningrequest mainstay-1 --ignore-not-found --wait=false\n");
  }
}
