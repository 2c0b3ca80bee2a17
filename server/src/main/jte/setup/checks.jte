@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.setup.HostsReport
@import dev.mainstay.server.setup.Setup
@import dev.mainstay.server.setup.SetupStep
@import java.util.Optional
@param Frame frame
@param Setup view
@template.setup.step(frame = frame, hosts = view.hosts(), setup = view, step = SetupStep.CHECKS, body = @`
  !{HostsReport report = view.report().get();}
  <div class="heading"><h2>Check the hosts</h2>
  @if(view.hosts().adopts())<p class="muted">If a warning names the cluster file, edit that file on the Change page after this guide, before you approve a plan.</p>@endif<span class="muted small">Checked: @template.parts.time(at = Optional.of(report.at()))</span></div>
  <p class="muted">The checks cover root access, ${view.hosts().adopts() ? "versions, the container runtime, etcd, certificates and component settings" : "the operating system, CPUs, memory, disks, ports and the network between the hosts"}.</p>
  <ul class="list">
    @for(HostsReport.HostResult host : report.hosts())
      @template.setup.host(host = host, isChecked = report.isComplete())
    @endfor
  </ul>
  @if(!report.problems().isEmpty())
    @template.parts.problems(frame = frame, problems = report.problems())
  @endif
  @if(view.hosts().adopts() && report.draft().isPresent())
    <h2>What the adoption changes</h2>
    <ul>@for(String change : report.draft().get().changes())<li class="text">${change}</li>@endfor</ul>
    <h2>What restarts</h2>
    <ul>@for(String restart : report.draft().get().restarts())<li>${restart}</li>@endfor</ul>
    @if(report.draft().get().files().files().size() > 1)
      <p class="notice warn">The configuration files of the API server become files of this cluster, which planners can read. They may contain secrets.</p>
    @endif
  @endif
  <div class="actions">
    @if(report.draft().isPresent())
      <a class="button primary" href="${view.path(SetupStep.ADDONS)}">Choose add-ons</a>
    @else
      <a class="button plain" href="${view.path(SetupStep.HOSTS)}">Edit the hosts</a>
    @endif
    @template.parts.form(frame = frame, action = view.path(SetupStep.CHECKS), button = "Check again", look = report.draft().isPresent() ? "plain" : "primary", body = @`@template.setup.waiting()`)
  </div>
`)
