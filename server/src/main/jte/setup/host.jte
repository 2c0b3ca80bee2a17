@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.setup.HostsReport
@param HostsReport.HostResult host
@param boolean isChecked
<li class="host">
  <strong>${host.label()}</strong>
  @if(host.hasFailed())
    <span class="badge bad">Failed</span>
  @elseif(!isChecked)
    <span class="badge idle">Not checked yet</span>
  @elseif(host.problems().isEmpty())
    <span class="badge good">Passed</span>
  @else
    <span class="badge warn">Passed with ${Show.count(host.problems().size(), "warning")}</span>
  @endif
  @if(!host.problems().isEmpty())
    @template.parts.problems(problems = host.problems())
  @endif
</li>
