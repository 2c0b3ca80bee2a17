@import dev.mainstay.operations.DrillRequest
@import dev.mainstay.server.pages.NodeChoices
@param NodeChoices choices
<label>Fault<select name="fault">@template.parts.options(values = DrillRequest.FAULTS)</select></label>
<label>Node<select name="target"><option value="">(chosen by the fault)</option>@template.parts.options(values = choices.nodes())</select></label>
<label>Duration<input name="duration" value="20s" size="6"></label>
