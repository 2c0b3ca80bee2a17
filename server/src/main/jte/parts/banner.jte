@import dev.mainstay.operations.json.StatusJson
@import dev.mainstay.server.health.Check
@import dev.mainstay.server.health.Observations
@import dev.mainstay.server.health.VolumeCheck
@import dev.mainstay.server.pages.FleetPages
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.runs.Run
@import java.util.Locale
@import java.util.Optional
@param Frame frame
@param FleetPages.StateView view
!{Observations.Summary summary = view.state().summary();}
!{Optional<StatusJson> status = view.state().check().flatMap(Check::status);}
!{Optional<VolumeCheck> volumes = view.state().check().flatMap(Check::volumes);}
<dl class="facts">
  <div><dt>Health at last check</dt><dd>@template.parts.badge(state = summary.health())</dd></div>
  <div><dt>Kubernetes</dt><dd>${summary.version().orElse("–")}</dd></div>
  <div><dt>Nodes ready</dt><dd>${status.filter(its -> its.etcd().members() > 0).map(its -> its.nodes().stream().filter(StatusJson.NodeJson::ready).count() + " of " + its.nodes().size()).orElse("–")}</dd></div>
  <div><dt>etcd can lose</dt><dd>${status.filter(its -> its.etcd().members() > 0).map(its -> Show.count(its.etcd().canLose(), "member")).orElse("–")}</dd></div>
  <div><dt>Last etcd backup</dt><dd>@template.parts.time(at = summary.backupAt(), missing = "none found")</dd></div>
  @if(volumes.isPresent())
    !{VolumeCheck.Coverage coverage = volumes.get().coverage();}
    <div><dt>Volume backups</dt><dd><a href="${frame.base()}/volumes">@if(!volumes.get().hasBackups())not configured@elseif(volumes.get().error().isPresent())unknown@elseif(coverage.volumes() == 0)none@else<span class="${coverage.current() < coverage.volumes() ? "badge warn" : "plain"}">${coverage.current()} of ${coverage.volumes()} current</span>@endif</a></dd></div>
  @endif
  <div><dt>Checked</dt><dd>@template.parts.time(at = summary.checkedAt(), missing = "not yet")</dd></div>
</dl>
@for(Run run : view.runs().stream().limit(5).toList())
  <p class="notice ${Show.tone(run.state())}"><a href="${run.path()}">#${run.number()} ${run.request().kind().title()}</a>, requested by ${run.requestedBy()}, is ${Show.label(run.state()).toLowerCase(Locale.ROOT)}.</p>
@endfor
