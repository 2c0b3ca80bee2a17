@import dev.mainstay.server.clusters.Revisions
@param Revisions.Validation view
@if(view.isValid())<p class="notice good">The files are valid.</p>@endif
@if(!view.problems().isEmpty())
  @template.parts.problems(problems = view.problems())
@endif
