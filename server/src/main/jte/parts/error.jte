@import dev.mainstay.server.http.ErrorBody
@param ErrorBody.Cause view
<div class="notice bad" role="alert">
  <strong>@template.parts.text(text = view.what())</strong>
  <div>@template.parts.text(text = view.advice()) <span class="code">${view.code()}</span></div>
</div>
@if(!view.problems().isEmpty())
  @template.parts.problems(problems = view.problems())
@endif
