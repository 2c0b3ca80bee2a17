@import dev.mainstay.cluster.nodes.details.NodeDetails
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.Show
@import java.util.List
@param Frame frame
@param NodeDetails view
@for(String error : view.errors())<p class="notice warn">@template.parts.text(frame = frame, text = Show.sentence(error))</p>@endfor
<section class="card">
  <div class="heading"><h2>Conditions</h2><button class="plain" hx-get="${frame.path()}" hx-target="#node-details" hx-disabled-elt="this">Refresh</button></div>
  @if(view.kubernetes().isEmpty())
    <p class="muted">The conditions are unknown, because the API did not return the Node.</p>
  @else
    !{var node = view.kubernetes().get();}
    @template.parts.table(label = "Conditions", columns = List.of("Condition", "Status", "Changed", "Message"), rows = @`
      @for(var condition : node.conditions())
        <tr><td>${condition.type()}</td><td><span class="badge ${Show.conditionTone(condition.type(), condition.status())}">${condition.status()}</span></td><td>@template.parts.time(at = condition.since())</td><td class="long">${condition.message()}</td></tr>
      @endfor
    `)
    <p class="text">The node is ${node.isCordoned() ? "cordoned" : "not cordoned"}. Taints: ${node.taints().isEmpty() ? "none" : String.join(", ", node.taints())}.</p>
  @endif
</section>
<section class="card">
  <h2>Resources</h2>
  <dl class="usage">
    @if(view.host().isEmpty())
      <dt>Usage</dt><dd>unknown</dd>
    @else
      !{var host = view.host().get();}
      <dt>Load</dt><dd>${host.load()} on ${Show.count(host.cpus(), "CPU")}, over five minutes</dd>
      @template.parts.space(label = "Memory", space = host.memory())
      @for(var disk : host.disks())@template.parts.space(label = "Disk " + disk.name(), space = disk)@endfor
      @if(host.disks().isEmpty())<dt>Disks</dt><dd>unknown</dd>@endif
      <dt>Kernel</dt><dd>${host.kernel()}, up for ${Show.minutes(host.uptimeSeconds() / 60)}</dd>
    @endif
    <dt>Allocatable</dt>
    <dd>${view.kubernetes().map(its -> String.join(", ", its.allocatable().entrySet().stream().filter(one -> !one.getValue().equals("0")).map(one -> one.getKey() + " " + one.getValue()).toList())).orElse("unknown")}</dd>
  </dl>
</section>
<section class="card">
  <h2>Pods</h2>
  @if(view.pods().isEmpty())
    <p class="muted">The pods are unknown, because neither the API nor containerd responded.</p>
  @elseif(view.pods().get().isEmpty())
    <p class="muted">The node has no pods.</p>
  @else
    @template.parts.table(label = "Pods", columns = List.of("Pod", "Namespace", "Status in the API", "Running containers", "Restarts"), rows = @`
      @for(var pod : view.pods().get())
        <tr><td>${pod.name()}</td><td>${pod.namespace()}</td><td>${pod.status().orElse(view.kubernetes().isPresent() ? "not listed" : "unknown")}</td><td>${pod.runningContainers().map(count -> count.toString()).orElse("unknown")}</td><td>${pod.restarts()}</td></tr>
      @endfor
    `)
  @endif
</section>
