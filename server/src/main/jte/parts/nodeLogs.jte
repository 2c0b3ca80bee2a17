@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.NodePages
@import dev.mainstay.server.pages.Show
@param Frame frame
@param NodePages.LogView view
!{var lines = view.logs().lines();}
!{int last = view.lastDecisive();}
@if(!view.logs().problems().isEmpty())
  @template.parts.problems(frame = frame, problems = view.logs().problems())
@endif
@if(!view.decisive().isEmpty())
  <div class="notice bad">
    The last check found this cause. @if(last >= 0)<a href="#decisive">Go to the line</a>@endif
    @for(String line : view.decisive())<code class="log-line">${line}</code>@endfor
  </div>
@endif
@if(!lines.isEmpty())
  <p class="muted small">${view.logs().truncated() ? "The newest " : ""}${Show.count(lines.size(), "line")}, oldest first. Times are in UTC. Recognizable secrets are masked.</p>
  <div class="log-window" tabindex="0" role="group" aria-label="Log lines">
    <pre>@for(int i = 0; i < lines.size(); i++)!{var line = lines.get(i);}<span id="${i == last ? "decisive" : null}"><span class="muted">${line.at().substring(5, 19).replace("T", " ")}${view.showsComponents() ? " " + line.component() : ""}</span> @if(view.isDecisive(line))<mark class="bad">${line.text()}</mark>@else${line.text()}@endif</span>@endfor</pre>
  </div>
@elseif(view.logs().problems().isEmpty())
  <p class="empty">The log has no lines in this period.</p>
@endif
