package dev.mainstay.cluster.network.policies;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import java.util.List;
import java.util.stream.Stream;

/** Deletes the objects of the NetworkPolicy controller. Its rules stay on the nodes. */
record RemoveController() implements RunnableAction {
  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    KubeClient api = context.api("deleting the NetworkPolicy controller");
    // The DaemonSet comes last, because plans look only for it.
    api.change(
        Stream.of(
                "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/",
                "/apis/rbac.authorization.k8s.io/v1/clusterroles/",
                "/api/v1/namespaces/kube-system/serviceaccounts/",
                "/apis/apps/v1/namespaces/kube-system/daemonsets/")
            .map(path -> ApiRequest.delete(path + PolicyManifest.NAME))
            .toList());
    // The garbage collector does not run while the controller manager changes its leader.
    api.change(
        List.of(
            ApiRequest.delete(ApiKind.POD.path("kube-system"))
                .with("labelSelector", "k8s-app=" + PolicyManifest.NAME)));
    return true;
  }
}
