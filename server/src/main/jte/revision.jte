@import dev.mainstay.server.clusters.RevisionDiff
@import dev.mainstay.server.pages.ChangePages
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.runs.RunKind
@import java.util.Optional
@param Frame frame
@param ChangePages.RevisionView view
!{long number = view.revision().number();}
@template.layout(frame = frame, title = "Revision " + number, body = @`
  <section class="card">
    <div class="heading"><h2>Revision ${number}: ${view.revision().message()}</h2>@if(number == view.current())<span class="badge good">Current</span>@endif</div>
    <p class="muted">
      Written by ${String.join(", ", view.revision().authors())}, @template.parts.time(at = Optional.of(view.revision().createdAt()), style = "absolute").
      @if(view.diff().from() > 0)Compared with revision ${view.diff().from()}.@endif
      @if(number != view.current() && view.diff().from() != view.current())<a href="${frame.path()}?from=${view.current()}">Compare with the current revision</a>@endif
    </p>
    @for(RevisionDiff.ChangedFile file : view.diff().files())
      @template.parts.diff(title = file.path(), note = file.change(), lines = file.diff())
    @else
      <p class="empty">The files are the same.</p>
    @endfor
    <div class="actions">
      @template.parts.start(frame = frame, kind = RunKind.APPLY, button = "Plan this revision", body = @`<input type="hidden" name="revision" value="${number}">`)
      <a class="button plain" href="${frame.base()}/change?revision=${number}">Edit from here</a>
      <a class="button plain" href="${frame.base()}/revisions/${number}/download">Download</a>
    </div>
  </section>
  @if(frame.isAdmin() && number != view.current())
    <section class="card">
      <h2>Purge this revision</h2>
      <p class="muted">The console permanently deletes its files, and the plans and logs of its runs.</p>
      @template.parts.form(frame = frame, action = frame.base() + "/revisions/" + number + "/delete", button = "Purge", look = "danger", body = @`<label>Enter the name of the cluster<input name="confirm" required autocomplete="off"></label>`)
    </section>
  @endif
`)
