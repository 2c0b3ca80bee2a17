@import dev.mainstay.operations.json.ProblemJson
@import java.util.List
@param List<ProblemJson> problems
<ul class="problems">
  @for(ProblemJson problem : problems.stream().limit(50).toList())
    <li class="${problem.severity().equals("error") ? "bad" : "warn"}" data-where="${problem.where()}">
      <span class="visually-hidden">${problem.severity()}:</span>
      <strong class="where">${problem.where()}</strong> @template.parts.text(text = problem.what())
      <div class="muted">@template.parts.text(text = problem.advice()) <span class="code">${problem.code()}</span></div>
    </li>
  @endfor
</ul>
@if(problems.size() > 50)<p class="muted">The first 50 of ${problems.size()} problems are shown.</p>@endif
