package dev.mainstay.cluster.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.Scripts;
import org.junit.jupiter.api.Test;

/** The script that checks the health of a node as its pods experience it. */
final class HealthScriptIT extends ScriptSandbox {
  @Test
  void namesOnePodOfEachRangeOfAddressesAndNoneOfBeforeAReboot() throws Exception {
    Result result =
        sandbox(
            """
            mkdir -p /var/lib/cni/results /run/containerd/io.containerd.runtime.v2.task/k8s.io
            # NETWORK ID NAME [ADDRESS...]
            pod() {
              local network=$1 id=$2 name=$3 ips='' address
              shift 3
              for address; do ips+="{\\"address\\":\\"$address\\",\\"gateway\\":\\"10.244.1.1\\"},"; done
              mkdir "/run/containerd/io.containerd.runtime.v2.task/k8s.io/$id"
              cat > "/var/lib/cni/results/$network-$id-eth0" <<EOF
            {"kind":"cniCacheV1","containerId":"$id","config":"ewog","ifName":"eth0","networkName":"$network","cniArgs":[["K8S_POD_NAMESPACE","web"],["K8S_POD_NAME","$name"],["IgnoreUnknown","1"]],"result":{"interfaces":[{"mac":"ae:5e:ee:6a:7b:f5","name":"cni0"}],"ips":[${ips%%,}],"dns":{}}}
            EOF
            }
            pod cbr0 1a a 10.244.1.2/24 fd00:10:244:1::2/64
            pod cbr0 2b b 10.244.1.3/24 fd00:10:244:1::3/64
            pod other-net 3c c 10.88.0.2/16
            pod other-net 4d d 10.89.0.2/16
            rmdir /run/containerd/io.containerd.runtime.v2.task/k8s.io/4d
            %s
            """
                .formatted(
                    installed(
                        Scripts.assemble("# Needs: checks/hosts/health\nreport_pod_ranges\n"))));
    assertThat(result.out())
        .isEqualTo("pod web/a 10.244.1.2\npod web/a fd00:10:244:1::2\npod web/c 10.88.0.2\n");
  }
}
