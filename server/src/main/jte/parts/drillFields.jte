@import dev.mainstay.features.drill.Fault
@import dev.mainstay.operations.DrillRequest
@import dev.mainstay.server.pages.NodeChoices
@param NodeChoices choices
<%-- The default needs no node, and is a fault that the cluster can tolerate. --%>
!{String preset = (choices.masters().size() < 3 ? Fault.PROXY_RESTART : Fault.ETCD_LEADER).word();}
<p class="wide muted small">For a fault that starts with <code>master-</code>, also select a master.</p>
<label>Fault<select name="fault">@for(String fault : DrillRequest.FAULTS)<option selected="${fault.equals(preset)}">${fault}</option>@endfor</select></label>
<label>Node<select name="target"><option value="">(chosen by the fault)</option>@template.parts.options(values = choices.nodes())</select></label>
<label>Duration<input name="duration" value="20s" size="6"></label>
