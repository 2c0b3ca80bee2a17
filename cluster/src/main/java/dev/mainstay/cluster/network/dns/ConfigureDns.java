package dev.mainstay.cluster.network.dns;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.network.NetworkError;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import java.util.List;

/**
 * Applies the {@code dns} key.
 *
 * @param awaitsPods whether CoreDNS can become ready before the add-ons are installed
 */
public record ConfigureDns(DnsChange change, boolean awaitsPods) implements RunnableAction {

  /**
   * Reads the Corefile only now, because earlier steps of the run may have created or changed it.
   */
  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    RemoteScripts remote = context.remote();
    NodeSpec master = context.controlPlane().readyMaster();
    String corefile = "";
    if (change.changesForwarding()) {
      String current =
          KubeClient.doing("reading the Corefile", remote, master)
              .get(ApiRequest.get(ApiKind.CONFIG_MAP.path("kube-system", "coredns")))
              .at("/data/Corefile")
              .asString("");
      corefile =
          Corefile.withForwarding(current, change.wanted().forward(), change.before().forward())
              .orElseThrow(() ->
                  new Failure.Failed(
                      NetworkError.COREFILE_UNSUPPORTED,
                      "dns.forward cannot be applied, because the Corefile has no server block for"
                          + " the root zone",
                      "Run `kubectl -n kube-system edit configmap coredns` and restore the block"
                          + " `.:53 { ... }`, with one directive on each line."));
    }
    remote.feed(
        master,
        "configuring CoreDNS",
        "network/dns/configure",
        Secret.of(corefile),
        List.of(change.patch(), awaitsPods ? "120" : "0"),
        StepContext.API_DEADLINE.multipliedBy(2));
    return true;
  }
}
