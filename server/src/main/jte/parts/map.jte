@import dev.mainstay.operations.json.StatusJson
@import dev.mainstay.server.health.LiveMaps
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.Show
@import java.util.List
@param Frame frame
@param LiveMaps.LiveMap view
!{List<LiveMaps.LiveNode> first = view.workers().stream().limit(6).toList();}
!{List<String> masters = view.masters().stream().map(LiveMaps.LiveNode::name).toList();}
<div class="map">
  @if(masters.isEmpty())
    <p class="empty">Connecting to the hosts.</p>
  @else
    <ul class="row" aria-label="Masters">@for(var node : view.masters())@template.parts.node(frame = frame, node = node, isMaster = true)@endfor</ul>
  @endif
  @if(!first.isEmpty())
    <svg class="links" aria-hidden="true">
      @for(int i = 0; i < first.size(); i++)
        @for(StatusJson.Backend backend : first.get(i).backends())
          @if(masters.contains(backend.name()))
            <line class="${backend.up() ? "up" : "down"}" x1="${Show.column(masters.indexOf(backend.name()), masters.size())}" y1="0" x2="${Show.column(i, first.size())}" y2="100%"></line>
          @endif
        @endfor
      @endfor
    </svg>
    <ul class="row workers" aria-label="Workers">@for(var node : first)@template.parts.node(frame = frame, node = node, isMaster = false)@endfor</ul>
  @endif
  @if(view.workers().size() > first.size())
    <ul class="rest" aria-label="More workers">@for(var node : view.workers().subList(first.size(), view.workers().size()))@template.parts.node(frame = frame, node = node, isMaster = false)@endfor</ul>
  @endif
  @if(view.omitted() > 0)<p class="muted">The map leaves out ${Show.count(view.omitted(), "worker")}. The <a href="${frame.base()}/nodes">node table</a> and the problems below cover all nodes.</p>@endif
</div>
