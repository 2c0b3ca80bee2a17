@import dev.mainstay.operations.json.StatusJson
@import dev.mainstay.server.health.LiveMaps
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.Show
@param Frame frame
@param LiveMaps.LiveNode node
@param boolean isMaster
<li class="node ${Show.tone(node.state())}" data-node="${node.name()}">
  <a href="${frame.base()}/nodes/${node.name()}"><strong>${node.name()}</strong></a>
  <span class="muted small address">${node.address()}</span>
  @template.parts.badge(state = node.state())
  @if(!isMaster)
    <span class="backends">@for(StatusJson.Backend backend : node.backends())<span class="${backend.up() ? "up" : "down"}">${backend.name()}<span class="visually-hidden"> is ${backend.up() ? "up" : "down"}</span></span>@endfor</span>
  @endif
</li>
