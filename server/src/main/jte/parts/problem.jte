@import dev.mainstay.operations.json.ProblemJson
@import dev.mainstay.server.nodes.NodeRow
@import dev.mainstay.server.pages.Frame
@import java.time.Instant
@import java.util.Optional
@param Frame frame
@param ProblemJson problem
!{var outage = problem.outage();}
<%-- This text may quote a tenant, so it gets no links. --%>
<strong class="where">${problem.where()}</strong> @template.parts.text(text = problem.what())
@if(outage != null)
  <div>
    It ${outage.reason()}.
    @if(outage.since() != null)Down since @template.parts.time(at = Optional.of(Instant.parse(outage.since())), style = "absolute").@endif
    @if(frame.isOperator() && outage.logComponent() != null)<a href="${frame.base()}/nodes/${NodeRow.nodeOf(problem)}?component=${outage.logComponent()}#logs">View logs</a>@endif
  </div>
@endif
