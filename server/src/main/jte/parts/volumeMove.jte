@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.VolumePages
@import dev.mainstay.server.runs.RunKind
@param Frame frame
@param VolumePages.MoveView view
@if(frame.isPlanner() && !view.nodes().isEmpty())
  <section class="card" id="move">
    <h2>Move</h2>
    <p class="muted">Move the volume, and the other volumes of its pods, to another node. The pods pause while the last changes are copied.</p>
    @template.parts.start(frame = frame, kind = RunKind.VOLUME_MOVE, button = "Plan the move", body = @`
      <input type="hidden" name="claim" value="${view.claim()}">
      <label>New node<select name="target" required><option value="">choose a node</option>@template.parts.options(values = view.nodes())</select></label>
    `)
  </section>
@endif
