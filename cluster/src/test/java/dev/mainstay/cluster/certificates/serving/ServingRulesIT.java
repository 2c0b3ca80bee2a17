package dev.mainstay.cluster.certificates.serving;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.fixture.TimerReview;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.cluster.proxy.ProxyTimeouts;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.controller.requests.ReportedNames;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.failover.FailoverSpec;
import dev.mainstay.model.file.FailoverKeys;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** One table for both approvers of serving certificates: an apply, and the timer on the masters. */
final class ServingRulesIT extends ScriptSandbox {
  private enum Approved {
    ALWAYS,
    WITH_CLOUD,
    NEVER
  }

  /**
   * A name that a node requests besides its own. The node reports it, and has it on an interface.
   */
  private record Case(String node, String name, Approved approved) {
    String value() {
      return name.substring(name.indexOf(':') + 1);
    }
  }

  /** The API server's certificate contains k8s.example.com, 203.0.113.10 and 203.0.113.11. */
  private static final List<Case> CASES =
      List.of(
          new Case("w1", "IP:10.77.0.21", Approved.ALWAYS),
          new Case("w1", "IP:fd00::21", Approved.ALWAYS),
          new Case("w1", "IP:192.168.1.5", Approved.ALWAYS),
          new Case("m1", "IP:203.0.113.11", Approved.ALWAYS),
          new Case("w1", "DNS:instance.cloud.example", Approved.WITH_CLOUD),
          new Case("w1", "IP:203.0.113.10", Approved.NEVER),
          new Case("w1", "IP:10.77.0.11", Approved.NEVER),
          new Case("w1", "IP:10.96.0.1", Approved.NEVER),
          new Case("w1", "IP:10.111.255.255", Approved.NEVER),
          new Case("w1", "IP:10.244.3.4", Approved.NEVER),
          new Case("w1", "IP:fd00:96::1", Approved.NEVER),
          new Case("w1", "IP:127.0.0.1", Approved.NEVER),
          new Case("w1", "IP:fd00::11", Approved.NEVER),
          new Case("w1", "IP:10.77.0.99", Approved.NEVER),
          new Case("w1", "DNS:unlisted.example", Approved.NEVER),
          new Case("w1", "DNS:shared.example", Approved.NEVER),
          new Case("w1", "DNS:k8s.example.com", Approved.NEVER),
          new Case("w1", "DNS:K8S.example.com", Approved.NEVER),
          new Case("w1", "DNS:api.demo.internal", Approved.NEVER),
          new Case("w1", "DNS:m1.demo.internal", Approved.NEVER),
          new Case("w1", "DNS:web.default.svc", Approved.NEVER),
          new Case("w1", "DNS:*.cloud.example", Approved.NEVER),
          new Case("w1", "URI:spiffe://x", Approved.NEVER),
          new Case("w1", "DNS:" + "a.".repeat(70) + "svc", Approved.NEVER));

  private static final String REPORTED =
      CASES.stream()
          .filter(one -> !Set.of("10.77.0.99", "unlisted.example").contains(one.value()))
          .map(one -> one.node() + ".demo.internal " + one.value() + "\n")
          .collect(
              Collectors.joining(
                  "", "", "m1.demo.internal fd00::11\nm1.demo.internal shared.example"));

  private static final String JUDGE =
      TimerReview.SCRIPT
          + """
          issue apiserver ca now '1 day' 'subjectAltName=DNS:k8s.example.com,DNS:*.demo.internal,IP:203.0.113.10,IP:203.0.113.11'
          echo "$(base64 -w0 < /etc/kubernetes/pki/apiserver.crt)"
          eval "$2"
          while read -r node name; do
            request /dev/null "/O=system:nodes/CN=system:node:$node" "subjectAltName=DNS:$node,$name" > /run/request
            touch /etc/mainstay/node-ip.sh
            with_cloud=$(review "$node" "$1")
            rm /etc/mainstay/node-ip.sh
            echo "$(base64 -w0 < /run/request) $(review "$node" "$1") $with_cloud"
          done
          """;

  /** The API server's certificate, then "REQUEST APPROVED APPROVED_WITH_CLOUD" for each case. */
  private List<String> timer(List<Case> cases, String preparation) throws Exception {
    String lines =
        cases.stream()
            .map(one -> one.node() + ".demo.internal " + one.name() + "\n")
            .collect(Collectors.joining());
    // With fast failover, a master's proxy configuration also names the workers.
    ClusterSpec fast =
        Fixture.spec(1, 1).with(FailoverKeys.FAILOVER, FailoverSpec.DEFAULT.fastByDefault());
    Path proxy =
        input(
            ProxyConfig.render(
                    fast, fast.masters().getFirst(), ProxyConfig.Mode.SELF, ProxyTimeouts.NEAR)
                .content());
    return sandbox(
            REAL_CERTIFICATES
                + "cp %s %s\n".formatted(proxy, ProxyConfig.PATH)
                + "%s '%s' '%s' < %s"
                    .formatted(
                        installed(Scripts.assemble(JUDGE)), REPORTED, preparation, input(lines)))
        .out()
        .lines()
        .map(line -> line.split(" ", -1))
        .map(words ->
            words.length == 1
                ? words[0]
                : words[0]
                    + " "
                    + TimerReview.objection(words[1]).isEmpty()
                    + " "
                    + TimerReview.objection(words[2]).isEmpty())
        .toList();
  }

  private boolean applyApproves(Case one, String request, String certificate, String keys) {
    ClusterSpec spec =
        ClusterFile.decode(
                """
                name: demo
                kubernetes: 1.36.3
                masters: {m1: 10.77.0.11}
                workers: {w1: 10.77.0.21}
                network: {pods: [10.244.0.0/16, 'fd00:244::/56'], services: [10.96.0.0/12, 'fd00:96::/108']}
                """
                    + keys,
                folder.resolve("cluster.yaml"),
                folder)
            .spec()
            .orElseThrow();
    FakeHost host = FakeHost.of(spec, one.node());
    host.local.add(one.value());
    String list =
        """
        {"items": [{"spec": {"signerName": "kubernetes.io/kubelet-serving", "username": "system:node:%s.demo.internal", "request": "%s"}}]}
        """
            .formatted(one.node(), request);
    return new ServingRequests(spec, Fixture.facts(List.of(host.facts()), Optional.empty()))
        .with(ReportedNames.parse(certificate + "\n" + REPORTED))
        .pending(JsonMapper.shared().readTree(list).path("items").valueStream().toList())
        .getFirst()
        .isGenuine();
  }

  @Test
  void bothApproveTheSameNames() throws Exception {
    List<String> lines = timer(CASES, "");
    for (int i = 0; i < CASES.size(); i++) {
      Case one = CASES.get(i);
      String[] words = lines.get(i + 1).split(" ", -1);
      assertThat(
              List.of(
                  Boolean.valueOf(words[1]), applyApproves(one, words[0], lines.getFirst(), "")))
          .as("%s", one)
          .containsOnly(one.approved() == Approved.ALWAYS);
      assertThat(
              List.of(
                  Boolean.valueOf(words[2]),
                  applyApproves(one, words[0], lines.getFirst(), "cloudProvider: external")))
          .as("%s with a cloud provider", one)
          .containsOnly(one.approved() != Approved.NEVER);
    }
  }

  @Test
  void aSecondAddressIsRefusedIfItMayBecomeOrBeOneOfTheApiServer() throws Exception {
    Case second = CASES.get(2);
    List<String> lines = timer(List.of(second), "rm /etc/kubernetes/pki/apiserver.crt");
    String request = lines.getLast().split(" ", -1)[0];
    assertThat(lines.getLast()).endsWith(" false false");
    assertThat(applyApproves(second, request, "", "")).isFalse();
    for (String key :
        List.of("virtualIP: 192.168.1.5", "certificates: {certSANs: [192.168.1.5]}")) {
      assertThat(applyApproves(second, request, lines.getFirst(), key)).as(key).isFalse();
    }
  }
}
