@import dev.mainstay.operations.json.PlanJson
@import dev.mainstay.server.pages.Show
@import java.util.Locale
@param PlanJson plan
@param boolean showsDetails = false
<ol class="plan">
  @for(PlanJson.PhaseJson phase : plan.phases())
    @for(PlanJson.StepJson step : phase.steps())
      <li>
        <strong>${step.node().isEmpty() ? "cluster" : step.node()}</strong>
        <div>
          @template.parts.text(text = Show.sentence(step.what()))
          @if(!step.disrupts().equals("none"))<span class="badge warn">Disrupts the ${step.disrupts().replace('-', ' ')}</span>@endif
          <div class="muted small">${phase.path()} · ${step.reason().toLowerCase(Locale.ROOT).replace('_', ' ')}</div>
          @if(!Show.all(step.diff()).isEmpty())
            @template.parts.diff(title = "Changes", note = "", lines = Show.all(step.diff()), isOpen = showsDetails)
          @endif
        </div>
      </li>
    @endfor
  @endfor
</ol>
