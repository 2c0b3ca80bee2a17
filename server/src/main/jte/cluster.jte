@import dev.mainstay.server.pages.FleetPages
@import dev.mainstay.server.pages.Frame
@param Frame frame
@param FleetPages.Overview view
@template.layout(frame = frame, title = "Overview", body = @`
  @template.parts.live(view = view.banner())
  <section class="card" id="map">
    <div class="heading"><h2>Live map</h2><span class="muted small">Each worker's local proxy forwards to the healthy masters.</span></div>
    @template.parts.live(view = view.map())
  </section>
  @template.parts.live(view = view.details())
  @template.parts.live(view = view.autopilot())
`)
