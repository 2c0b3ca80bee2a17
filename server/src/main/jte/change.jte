@import dev.mainstay.server.clusters.Clusters
@import dev.mainstay.server.clusters.FileSet
@import dev.mainstay.server.pages.ChangePages
@import dev.mainstay.server.pages.Frame
@import java.util.Optional
@param Frame frame
@param ChangePages.Editor view
@template.layout(frame = frame, title = "Change", body = @`
  <div class="split">
    <section class="card">
      <div class="heading"><h2>cluster.yaml</h2><span class="muted small">Revision ${view.base()}${view.base() == view.current() ? ", the current one" : ". The current one is " + view.current() + "."}</span></div>
      @template.parts.form(frame = frame, action = frame.base() + "/changes", button = "Save and plan", layout = "stack", body = @`
        <input type="hidden" name="base" value="${view.base()}">
        <input type="hidden" name="current" value="${view.current()}">
        @template.parts.editor(path = FileSet.CLUSTER_FILE, text = view.files().clusterFile())
        <div id="validation" aria-live="polite" hx-post="${frame.base()}/validate" hx-include="closest form" hx-trigger="input from:closest form delay:600ms" hx-sync="this:replace"></div>
        @for(var file : view.files().files().entrySet())
          @if(!file.getKey().equals(FileSet.CLUSTER_FILE))
            <details class="file">
              <summary><code>${file.getKey()}</code></summary>
              @template.parts.editor(path = file.getKey(), text = file.getValue())
              <label class="check"><input type="checkbox" name="delete" value="${file.getKey()}">Delete this file</label>
            </details>
          @endif
        @endfor
        @for(String path : view.files().binaryFiles().keySet())
          <label class="check"><input type="checkbox" name="delete" value="${path}">Delete the binary file <code>${path}</code></label>
        @endfor
        @template.parts.moreFiles()
        @template.parts.volumeHandling(frame = frame)
        <label>What is this change for?<input name="message" maxlength="200" autocomplete="off"></label>
      `)
    </section>
    <div>
      <section class="card">
        <h2>Add a node</h2>
        @template.parts.form(frame = frame, action = frame.base() + "/changes/add-node", button = "Plan", look = "plain", body = @`
          <label>Role<select name="group"><option value="workers">worker</option><option value="masters">master</option></select></label>
          <label>Name<input name="name" required size="6" autocomplete="off"></label>
          <label>Address<input name="address" required size="12" autocomplete="off"></label>
        `)
        <h2>Replace a node</h2>
        @template.parts.form(frame = frame, action = frame.base() + "/changes/replace-node", button = "Plan", look = "plain", body = @`
          <label>Node<input name="name" required size="6" list="nodes" autocomplete="off"></label>
          <datalist id="nodes">@template.parts.options(values = view.choices().nodes())</datalist>
          <label>New address (optional)<input name="address" size="12" autocomplete="off"></label>
          @template.parts.volumeHandling(frame = frame)
        `)
        <h2>Upgrade Kubernetes</h2>
        @template.parts.form(frame = frame, action = frame.base() + "/changes/upgrade", button = "Plan", look = "plain", body = @`
          <label>Version<input name="version" required size="8" list="versions" autocomplete="off" value="${view.choices().upgrades().isEmpty() ? "" : view.choices().upgrades().getFirst()}"></label>
          <datalist id="versions">@template.parts.options(values = view.choices().upgrades())</datalist>
        `)
      </section>
      <section class="card">
        <h2>Revisions</h2>
        <ul class="list">
          @for(Clusters.Revision revision : view.revisions())
            <li>
              <a href="${frame.base()}/change/${revision.number()}">${revision.number()}: ${revision.message()}</a> @if(revision.number() == view.current())<span class="badge good">Current</span>@endif
              <div class="muted small">${revision.author()}, @template.parts.time(at = Optional.of(revision.createdAt()))</div>
            </li>
          @endfor
        </ul>
        @if(view.revisions().size() == 50)<a href="${frame.path()}?before=${view.revisions().getLast().number()}">Older revisions</a>@endif
      </section>
    </div>
  </div>
`)
