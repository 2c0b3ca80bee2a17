@import dev.mainstay.server.nodes.NodeQueries
@import dev.mainstay.server.nodes.NodeRow
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.NodePages
@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.runs.RunKind
@import java.util.List
@param Frame frame
@param NodePages.NodeView view
!{NodeRow node = view.report().node();}
!{String path = frame.base() + "/nodes/" + node.name();}
@template.layout(frame = frame, title = "Node " + node.name(), body = @`
  <div class="heading"><h2 class="title">${node.name()} <span class="muted">${node.role()} ${node.address().orElse("")}</span></h2></div>
  @template.parts.live(view = view.state())
  <section class="card" id="logs">
    <h2>Logs</h2>
    @if(frame.isOperator())
      <form class="fields" method="get" action="${path}" hx-get="${path}/logs" hx-target="#log-lines" hx-trigger="${view.component().isPresent() ? "load, submit" : "submit"}" hx-sync="this:replace">
        <label>Component<select name="component">@for(String component : NodeQueries.components(node.isMaster()))<option selected="${component.equals(view.component().orElse(""))}">${component}</option>@endfor</select></label>
        <label>Period<select name="minutes">@for(long minutes : view.periods())<option value="${minutes}" selected="${minutes == view.minutes()}">last ${Show.minutes(minutes)}</option>@endfor</select></label>
        <button class="plain">Show logs</button>
        <span class="muted while-loading">Reading the logs over SSH.</span>
      </form>
      <div id="log-lines"></div>
    @else
      <p class="muted">Reading logs needs the role operator.</p>
    @endif
  </section>
  <div id="node-details" hx-get="${path}/details" hx-trigger="load">
    <section class="card"><h2>Conditions, resources and pods</h2><p class="empty">Querying the host and the API.</p></section>
  </div>
  <section class="card">
    <h2>Certificates</h2>
    @if(view.report().certificates().isEmpty())
      <p class="muted">The certificates are unknown, because no current inspection has read them.</p>
    @else
      @template.parts.table(label = "Certificates", columns = List.of("Certificate", "Expires in", "State", "File"), rows = @`
        @for(var item : view.report().certificates().get())
          <tr><td>${item.name()}</td><td>${Show.count(item.days(), "day")}</td><td>${item.state()}</td><td><code>${item.file()}</code></td></tr>
        @endfor
      `)
    @endif
  </section>
  @if(frame.isPlanner())
    <section class="card" id="actions">
      <h2>Actions</h2>
      <p class="muted">Each of these shows a plan first, which also covers the other nodes. Nothing changes until someone approves it. An apply repairs stopped services and changed files.</p>
      <div class="actions">
        @template.parts.start(frame = frame, kind = RunKind.APPLY, button = "Plan an apply")
        @template.parts.start(frame = frame, kind = RunKind.APPLY, button = "Plan a reboot", body = @`<input type="hidden" name="reboot" value="${node.name()}">`)
        @template.parts.start(frame = frame, kind = RunKind.RENEW_CERTIFICATES, button = "Plan a renewal")
      </div>
      @template.parts.form(frame = frame, action = frame.base() + "/changes/replace-node", button = "Plan the replacement", look = "plain", body = @`
        <input type="hidden" name="name" value="${node.name()}">
        <label>Address of a new machine (optional)<input name="address" autocomplete="off"></label>
        @template.parts.volumeHandling(frame = frame)
      `)
      <p class="muted">To remove the node, delete it from the <a href="${frame.base()}/change">cluster file</a>.</p>
    </section>
  @endif
`)
