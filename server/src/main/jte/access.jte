@import dev.mainstay.server.access.KubeconfigApi
@import dev.mainstay.server.access.KubernetesRoles
@import dev.mainstay.server.pages.Frame
@param Frame frame
@param KubernetesRoles view
@template.layout(frame = frame, title = "Access", body = @`
  <section class="card">
    <h2>Kubeconfig</h2>
    <p class="muted">It authenticates you in the group <code>${KubeconfigApi.group(frame.role())}</code>, and cannot be revoked before it expires.</p>
    @if(view.of(frame.role()).isPresent())
      <p>The Kubernetes role of that group is <code>${view.of(frame.role()).get()}</code>.</p>
    @else
      <p class="notice warn">No Kubernetes role is chosen for that group. Unless the cluster has its own binding for it, your requests are forbidden. Ask an admin to choose a role on this page.</p>
    @endif
    <form class="fields" method="post" action="${frame.base()}/kubeconfig">
      <input type="hidden" name="csrf" value="${frame.csrf()}">
      <label>Valid for<select name="hours"><option value="1">1 hour</option><option value="4">4 hours</option><option value="12">12 hours</option></select></label>
      <button class="plain">Download</button>
    </form>
  </section>
  @if(frame.isAdmin())
    <section class="card">
      <h2>Kubernetes roles</h2>
      <p class="muted">A role applies in all namespaces, and also to kubeconfigs that were issued earlier. It takes effect when its plan has been approved and has succeeded.</p>
      <p class="muted"><code>view</code> reads workloads, but not Secrets or Nodes. The other roles can read Secrets and run pods in <code>kube-system</code>, which is enough to gain full control of the cluster.</p>
      @template.parts.form(frame = frame, action = frame.base() + "/changes/kubernetes-roles", button = "Plan the change", look = "plain", body = @`
        @template.parts.clusterRole(label = "Viewers and planners", name = "viewers", chosen = view.viewers().orElse(""))
        @template.parts.clusterRole(label = "Operators", name = "operators", chosen = view.operators().orElse(""))
      `)
    </section>
  @endif
`)
