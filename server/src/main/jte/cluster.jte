@import dev.mainstay.server.access.KubeconfigApi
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
  <section class="card">
    <h2>Kubeconfig</h2>
    <p class="muted">It authenticates you in the group <code>${KubeconfigApi.group(frame.role())}</code>, and cannot be revoked before it expires.</p>
    <form class="fields" method="post" action="${frame.base()}/kubeconfig">
      <input type="hidden" name="csrf" value="${frame.csrf()}">
      <label>Valid for<select name="hours"><option value="1">1 hour</option><option value="4">4 hours</option><option value="12">12 hours</option></select></label>
      <button class="plain">Download</button>
    </form>
  </section>
`)
