@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.VolumeState
@import dev.mainstay.server.runs.RunKind
@param Frame frame
@param VolumeState view
!{boolean mayChange = frame.isAdmin() && view.claim().filter(name -> !view.isChanging(name)).isPresent();}
!{gg.jte.Content claim = @`<input type="hidden" name="claim" value="${view.claim().orElse("")}">`;}
<section class="card" id="volumes">
  @if(!view.problems().isEmpty())
    @template.parts.problems(frame = frame, problems = view.problems())
  @endif
  @template.parts.volumeTable(frame = frame, view = view)
  <p class="muted small">Listed: @template.parts.time(at = view.check().listedAt(), missing = "not yet")</p>
</section>
@if(mayChange && view.isUnfinished())
  <section class="card" id="unfinished">
    <h2>Unfinished ${view.volumes().getFirst().transfer()}</h2>
    <p class="muted">An undo cancels it, and the claim gets its earlier data. A discard ends it with the data that the claim has now, and permanently deletes all unused copies.</p>
    <div class="actions">
      @template.parts.start(frame = frame, kind = RunKind.VOLUME_UNDO, button = "Plan the undo", look = "primary", body = claim)
      @template.parts.start(frame = frame, kind = RunKind.VOLUME_DISCARD, button = "Plan to discard", body = claim)
    </div>
  </section>
@endif
@if(view.hasCopies())
  <section class="card" id="copies">
    <h2>Unused copies</h2>
    <p class="muted">No pod uses these directories. @if(view.claim().isEmpty())Select a claim to restore or discard one.@elseif(mayChange)Each button creates a plan for you to review. A restore keeps the data that it replaces.@endif</p>
    @template.parts.volumeCopies(frame = frame, view = view, hasButtons = mayChange)
    @if(mayChange && !view.isUnfinished())
      <p class="muted">@if(view.hasKeptCopy())An undo returns to the copy that was replaced last. @endif“Plan to discard” permanently deletes all of these copies.</p>
      <div class="actions">
        @if(view.hasKeptCopy())
          @template.parts.start(frame = frame, kind = RunKind.VOLUME_UNDO, button = "Plan the undo", body = claim)
        @endif
        @template.parts.start(frame = frame, kind = RunKind.VOLUME_DISCARD, button = "Plan to discard", body = claim)
      </div>
    @endif
  </section>
@endif
