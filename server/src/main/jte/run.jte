@import dev.mainstay.cluster.gate.VolumeHandling
@import dev.mainstay.operations.json.PlanJson
@import dev.mainstay.server.clusters.RevisionDiff
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.RunPages
@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.runs.Review
@import dev.mainstay.server.runs.Run
@import dev.mainstay.server.runs.RunKind
@import dev.mainstay.server.runs.RunState
@import dev.mainstay.server.runs.RunsApi
@import dev.mainstay.server.storage.Words
@import java.util.Map
@import java.util.Optional
@param Frame frame
@param RunPages.RunView view
!{Run run = view.details().run();}
!{Optional<Review> review = view.details().review();}
!{boolean mayAct = frame.has(run.request().kind().role());}
!{boolean mayRequest = run.request().kind().isRequestable() && frame.has(run.request().kind().requesterRole());}
!{boolean offersVolumes = frame.hasVolumes() && run.request().kind() == RunKind.APPLY;}
!{boolean isAwaiting = run.state() == RunState.AWAITING_APPROVAL;}
!{Map<String, String> unknown = review.map(Review::unknownHostKeys).orElse(Map.of());}
@template.layout(frame = frame, title = "Run " + run.number(), body = @`
  <div class="heading">
    <div>
      <h2 class="title">#${run.number()} ${run.request().kind().title()} <span class="muted">${run.request().options()}</span></h2>
      <span class="muted">Revision ${run.revision()}. Requested by ${run.requestedBy()}, @template.parts.time(at = Optional.of(run.requestedAt()), style = "absolute").@if(run.authors().size() > 1) Authors: ${String.join(", ", run.authors())}.@endif@if(run.reviewer().isPresent()) Approved by ${run.reviewer().get()}.@endif</span>
    </div>
    @if(frame.has(RunsApi.roleToStop(frame.user().get().name(), run)) && !run.state().isFinal())
      @template.parts.form(frame = frame, action = run.path() + "/stop", button = run.approvedBy().isPresent() ? "Stop" : "Cancel", look = "plain", layout = "inline")
    @elseif(mayRequest && run.state().isFinal() && run.state() != RunState.SUCCEEDED && unknown.isEmpty())
      @template.parts.form(frame = frame, action = run.path() + "/resume", button = run.startedAt().isPresent() ? "Resume" : "Plan again", layout = offersVolumes ? "fields" : "inline", body = @`
        @if(offersVolumes)@template.parts.volumeHandling(frame = frame, chosen = run.request().volumes().orElse(VolumeHandling.DEFAULT))@endif
      `)
    @endif
  </div>
  @if(!run.reason().isEmpty())<p class="notice idle">Reason: ${run.reason()}</p>@endif
  @template.parts.live(view = view.progress())
  @if(run.request().changedClaim().isPresent() && run.state().isFinal())
    !{String claim = run.request().changedClaim().get();}
    <p class="notice idle">
      @if(run.startedAt().isPresent() && run.state() != RunState.SUCCEEDED && run.request().kind().isTransfer())
        “Resume” tries again with the same options. To go back instead, use “Plan the undo” on the page of <a href="${frame.pageOfClaim(claim)}">${claim}</a>.
      @else
        Open the page of <a href="${frame.pageOfClaim(claim)}">${claim}</a> to see its volume and its copies.
      @endif
    </p>
  @endif
  @if(!unknown.isEmpty())
    <section class="card">
      <h2>Unknown SSH host keys</h2>
      <p class="muted">Compare each fingerprint with the output of <code>ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub</code> on the host.</p>
      <ul class="list">@for(var key : unknown.entrySet())<li><strong>${key.getKey()}</strong> <code>${key.getValue()}</code></li>@endfor</ul>
      @if(mayRequest)
        @template.parts.form(frame = frame, action = run.path() + "/resume", button = "Trust and plan again", body = @`
          @for(var key : unknown.entrySet())<input type="hidden" name="trust.${key.getKey()}" value="${key.getValue()}">@endfor
        `)
      @endif
    </section>
  @endif
  @if(view.details().drill().isPresent())
    @template.parts.drill(result = view.details().drill().get())
  @endif
  @if(view.diff().isPresent())
    <section class="card">
      <h2>Changes to the files</h2>
      @for(RevisionDiff.ChangedFile file : view.diff().get().files())
        @template.parts.diff(title = file.path(), note = file.change(), lines = file.diff())
      @endfor
    </section>
  @endif
  @if(review.isPresent() && unknown.isEmpty() && (review.get().plan().changes() > 0 || isAwaiting || !Show.all(review.get().plan().problems()).isEmpty()))
    !{PlanJson plan = review.get().plan();}
    <section class="card">
      <div class="heading"><h2>Plan@if(plan.changes() > 0): ${Show.count(plan.changes(), "step")}@endif</h2><span class="muted small">Digest <code>${review.get().digest().substring(0, 12)}</code></span></div>
      @for(String note : review.get().notes())<p class="notice idle">@template.parts.text(frame = frame, text = note)</p>@endfor
      @for(var key : run.request().trust().entrySet())<p class="notice idle">Trusts the new SSH host key of <strong>${key.getKey()}</strong>: <code>${key.getValue()}</code></p>@endfor
      @if(!Show.all(plan.problems()).isEmpty())
        @template.parts.problems(frame = frame.about(run.request().kind()), problems = Show.all(plan.problems()))
      @endif
      @if(plan.changes() > 0)
        @template.parts.plan(plan = plan, showsDetails = run.request().kind() == RunKind.REBUILD)
      @endif
      @if(!Show.all(plan.files()).isEmpty())
        <details class="files">
          <summary>Changes to ${Show.count(Show.all(plan.files()).size(), "file")} on the hosts</summary>
          @for(PlanJson.FileJson file : Show.all(plan.files()))
            @template.parts.diff(title = file.path(), note = file.change() + " on " + String.join(", ", file.nodes()) + (file.content().equals("shown") ? "" : " (" + file.content() + ")"), lines = file.diff(), isOpen = file.change().equals("modified"))
          @endfor
        </details>
      @endif
      @if(isAwaiting)
        <div class="approval">
          @if(frame.isPlanner())<p><a href="${frame.base()}/change/${run.revision()}?from=0">Read all files of revision ${run.revision()}</a></p>@endif
          @if(review.get().danger().isPresent())<p class="notice bad"><strong>${review.get().danger().get()}</strong></p>@endif
          @if(!mayAct)
            <p class="muted">Approving this run needs the role ${Words.of(run.request().kind().role())}.</p>
          @elseif(!view.mayApprove())
            <p class="notice warn">A second person must approve this plan. Send them the address of this page.</p>
          @else
            @template.parts.form(frame = frame, action = run.path() + "/approve", button = "Approve and run", look = review.get().danger().isPresent() ? "danger" : "primary", body = @`
              <input type="hidden" name="digest" value="${review.get().digest()}">
              @if(review.get().losses().isPresent())
                @for(String name : review.get().losses().get())<input type="hidden" name="acceptLoss" value="${name}">@endfor
                <label class="check wide"><input type="checkbox" required><span class="text">Accept the loss of ${String.join(", ", review.get().losses().get())}</span></label>
              @endif
              @if(review.get().danger().isPresent())<label>Enter the name of the cluster<input name="confirm" required autocomplete="off" autocapitalize="off"></label>@endif
            `)
            <p class="muted small">The approval is for exactly this plan. It lapses if the plan or a secret changes, or if the run does not start in time.</p>
          @endif
        </div>
      @endif
    </section>
  @endif
`)
