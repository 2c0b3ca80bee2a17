@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.RunPages
@import dev.mainstay.server.runs.RunKind
@param Frame frame
@param RunPages.History view
@template.layout(frame = frame, title = "Runs", body = @`
  <section class="card">
    <h2>Runs</h2>
    @template.parts.history(frame = frame, runs = view.runs(), none = "The console has not run anything on this cluster yet.")
  </section>
  @if(frame.isPlanner())
    <section class="card">
      <h2>Maintenance</h2>
      <p class="muted">Each of these shows a plan first. Nothing changes until someone approves it.</p>
      @template.parts.start(frame = frame, kind = RunKind.APPLY, button = "Plan an apply", body = @`
        <label>Also reboot<select name="reboot"><option value="">no node</option>@template.parts.options(values = view.choices().nodes())</select></label>
        @template.parts.volumeHandling(frame = frame)
      `)
      @template.parts.start(frame = frame, kind = RunKind.RENEW_CERTIFICATES, button = "Plan a renewal", body = @`
        <label>Certificates<select name="all"><option value="false">those that are due</option><option value="true">all</option></select></label>
      `)
      @template.parts.start(frame = frame, kind = RunKind.DEFRAGMENT, button = "Plan to defragment etcd")
    </section>
  @endif
`)
