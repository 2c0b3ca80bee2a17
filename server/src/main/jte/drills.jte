@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.RunPages
@import dev.mainstay.server.runs.RunKind
@param Frame frame
@param RunPages.History view
@template.layout(frame = frame, title = "Drills", body = @`
  @if(frame.isPlanner())
    <section class="card">
      <h2>Start a drill</h2>
      <p class="muted">A drill injects a fault into a healthy cluster, reverts it, and measures what every node's clients see.</p>
      @template.parts.start(frame = frame, kind = RunKind.DRILL, button = "Plan the drill", look = "primary", body = @`@template.parts.drillFields(choices = view.choices())`)
    </section>
  @endif
  <section class="card">
    <h2>Drills</h2>
    @template.parts.history(frame = frame, runs = view.runs(), none = "The console has not run a drill on this cluster yet.")
  </section>
`)
