@import dev.mainstay.model.BuiltInAddon
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.setup.Setup
@import dev.mainstay.server.setup.SetupStep
@param Frame frame
@param Setup view
@template.setup.step(frame = frame, hosts = view.hosts(), setup = view, step = SetupStep.ADDONS, body = @`
  <h2>Choose add-ons</h2>
  <p class="muted">All are optional, and you can add them later.@if(view.hosts().adopts()) Do not select add-ons that you have installed yourself. If Mainstay has managed this cluster before, it removes its earlier add-ons unless you select them here, or add them on the Change page before you approve a plan.@endif</p>
  @template.parts.form(frame = frame, action = view.path(SetupStep.ADDONS), button = "Review the plan", layout = "stack remembers", body = @`
    @for(BuiltInAddon addon : BuiltInAddon.values())
      !{String purpose = switch (addon) {
        case METRICS_SERVER -> "CPU and memory usage, for autoscaling and kubectl top";
        case LOCAL_STORAGE -> "volumes on the disks of the nodes";
        case LOAD_BALANCER -> "addresses for LoadBalancer Services, with MetalLB";
        case INGRESS -> "Ingress and the Gateway API, with Traefik";
      };}
      <%-- metrics-server needs a security profile, which an adopted cluster does not have yet. --%>
      @if(addon != BuiltInAddon.METRICS_SERVER || !view.hosts().adopts())
        <label class="check"><input type="checkbox" name="addons" id="${addon.word()}" value="${addon.word()}"><span><strong>${addon.word()}</strong>: ${purpose}</span></label>
      @endif
    @endfor
    <label>Unused addresses for the load balancer, in the network of the nodes<input name="addresses" placeholder="192.0.2.100-192.0.2.120" autocomplete="off"></label>
    <p class="muted">The next step adds the cluster to the console. No host is changed until you approve the plan.</p>
  `)
`)
