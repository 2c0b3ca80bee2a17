@import dev.mainstay.operations.json.CertificatesJson
@import dev.mainstay.operations.json.EtcdJson
@import dev.mainstay.operations.json.ProblemJson
@import dev.mainstay.operations.json.StatusJson
@import dev.mainstay.server.health.Check
@import dev.mainstay.server.health.Health
@import dev.mainstay.server.health.Inspection
@import dev.mainstay.server.pages.FleetPages
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.runs.RunKind
@import java.util.List
@import java.util.Optional
@param Frame frame
@param FleetPages.StateView view
!{Optional<Check> check = view.state().check();}
!{Optional<Inspection> inspection = view.state().inspection();}
!{List<ProblemJson> problems = check.flatMap(Check::status).map(StatusJson::problems).orElse(List.of());}
<section class="card">
  <div class="heading">
    <h2>Problems</h2>
    @if(frame.isOperator())
      @template.parts.form(frame = frame, action = frame.base() + "/check", button = "Check now", look = "plain", layout = "inline")
    @endif
  </div>
  @if(check.isEmpty())
    <p class="empty">The cluster has not been checked yet. After a guided setup, checks start when the first run has finished.</p>
  @elseif(check.get().error().isPresent())
    <p class="notice bad">@template.parts.text(frame = frame, text = check.get().error().get())</p>
  @elseif(problems.isEmpty())
    <p class="muted">The last check found no problems.</p>
  @else
    @template.parts.problems(frame = frame, problems = problems)
  @endif
</section>
<div class="columns">
  <section class="card">
    <h2>etcd</h2>
    @if(check.flatMap(Check::etcd).isPresent())
      !{EtcdJson.Members etcd = check.get().etcd().get();}
      <p class="muted">${etcd.healthy()} of ${Show.count(etcd.voters(), "member")} healthy. The quorum is ${etcd.quorum()}.</p>
      @template.parts.table(label = "etcd members", columns = List.of("Member", "Health", "Role", "Size", "Version"), rows = @`
        @for(EtcdJson.Member member : etcd.members())
          <tr><td>${member.name()}</td><td>@template.parts.badge(state = member.healthy() ? Health.HEALTHY : Health.DOWN)</td><td>${member.role()}</td><td>${member.healthy() ? Show.bytes(member.dbSize()) : "–"}</td><td>${member.version()}</td></tr>
        @endfor
      `)
    @else
      <p class="muted">The members are not known.</p>
    @endif
  </section>
  <section class="card">
    <div class="heading"><h2>Drift</h2><span class="muted small">Inspected: @template.parts.time(at = inspection.map(Inspection::at), missing = "not yet")</span></div>
    @if(inspection.flatMap(Inspection::drift).isEmpty())
      <p class="muted">It is not known whether the cluster matches its cluster file.</p>
      @for(String error : inspection.map(Inspection::errors).orElse(List.of()).stream().limit(2).toList())<p class="small">@template.parts.text(frame = frame, text = error)</p>@endfor
    @elseif(inspection.get().drift().get().changes() == 0)
      <p class="muted">The cluster matches its cluster file.</p>
    @else
      <p>An apply would take ${Show.count(inspection.get().drift().get().changes(), "step")}:</p>
      <ul>@for(var step : inspection.get().drift().get().phases().stream().flatMap(phase -> phase.steps().stream()).limit(5).toList())<li><strong>${step.node()}</strong> ${step.what()}</li>@endfor</ul>
    @endif
    @if(frame.isPlanner() && !view.state().summary().drift().equals(Optional.of(0L)))
      @template.parts.start(frame = frame, kind = RunKind.APPLY, button = "Plan an apply")
    @endif
    <h2>Add-ons</h2>
    @if(check.map(Check::addons).orElse(List.of()).isEmpty())
      <p class="muted">No add-ons are known.</p>
    @else
      @template.parts.table(label = "Add-ons", columns = List.of("Add-on", "Namespace", "Source", "Problems"), rows = @`
        @for(Check.Addon addon : check.get().addons())
          <tr><td>${addon.name()}</td><td>${addon.namespace()}</td><td>${addon.source()}</td><td>@if(addon.problems() == 0)none@else<span class="badge warn">${addon.problems()}</span>@endif</td></tr>
        @endfor
      `)
    @endif
  </section>
  <section class="card">
    <h2>Certificates that expire first</h2>
    @if(view.firstCertificates().isEmpty())
      <p class="muted">No certificates are known.</p>
    @else
      @template.parts.table(label = "Certificates", columns = List.of("Node", "Certificate", "Expires in", "State"), rows = @`
        @for(CertificatesJson.Item item : view.firstCertificates())
          <tr><td>${item.authority() ? "all" : item.node()}</td><td>${item.name()}</td><td>${Show.count(item.days(), "day")}</td><td>${item.state()}</td></tr>
        @endfor
      `)
    @endif
  </section>
  <section class="card">
    <div class="heading"><h2>etcd backups</h2><a class="small" href="${frame.base()}/backups">All backups</a></div>
    @if(inspection.map(Inspection::backups).orElse(List.of()).isEmpty())
      <p class="muted">No backups are known.</p>
    @else
      @template.parts.backupTable(backups = inspection.get().backups().stream().limit(6).toList(), showsNames = false)
    @endif
  </section>
</div>
