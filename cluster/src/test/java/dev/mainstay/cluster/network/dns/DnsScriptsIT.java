package dev.mainstay.cluster.network.dns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import org.junit.jupiter.api.Test;

/** The scripts that change the Corefile and replace the pods of CoreDNS. */
final class DnsScriptsIT extends ScriptSandbox {
  @Test
  void whatTakesForwardingOutPutsItBack() throws Exception {
    String kubeadms =
        """
        .:53 {
            errors
            kubernetes cluster.local in-addr.arpa ip6.arpa {
               ttl 30
            }
            forward . 192.0.2.53 {
               policy sequential
            }
            prometheus :9153
            forward . /etc/resolv.conf {
               max_concurrent 1000
            }
            cache 30 {
               disable success cluster.local
            }
            loop
            reload
            loadbalance
        }
        """;
    Result result =
        sandbox(
            """
            cp %s /run/corefile
            cat > /usr/local/bin/kubectl <<'EOF'
            #!/bin/bash
            case " $* " in
              *" get configmap coredns "*) cat /run/corefile ;;
              *" create configmap coredns "*) cat /run/mainstay/dns/Corefile ;;
              *" replace "*) cat > /run/new; mv /run/new /run/corefile ;;
              *" delete pod "*) echo "new pods" ;;
            esac
            EOF
            %s > /run/said; cat /run/corefile
            %3$s; %3$s; cat /run/corefile
            """
                .formatted(
                    input(kubeadms),
                    script("network/dns/without-forwarding"),
                    script("network/dns/with-forwarding")));
    assertThat(result.err()).isEmpty();
    String without =
        kubeadms.replaceAll("(?s)    forward . /etc.*?}\n", "").replace("    loop\n", "");
    assertThat(result.out()).isEqualTo(without + kubeadms);
  }

  @Test
  void repeatsTheProbeForWebhooksThatGetsNoAnswer() throws Exception {
    Result result =
        sandbox(
            """
            cat > /usr/local/bin/kubectl <<'EOF'
            #!/bin/bash
            case " $* " in
              *" delete "*) echo deleted ;;
              *" create "*)
                if mkdir /run/asked 2> /dev/null; then echo 'error: EOF'; else echo 'failed calling webhook "policy"'; fi >&2
                exit 1
                ;;
            esac
            EOF
            %s a
            """
                .formatted(script("network/dns/spread")));
    assertThat(result.out()).isEmpty();
    assertThat(result.err()).contains("the webhook policy does not respond");
  }
}
