@import dev.mainstay.server.pages.SizeChart
@import java.util.Optional
@param SizeChart chart
<figure class="chart">
  <figcaption><strong>${chart.title()}</strong> <span class="muted">${chart.description()} since @template.parts.time(at = Optional.of(chart.start()), style = "absolute")</span></figcaption>
  <svg aria-hidden="true" height="${SizeChart.HEIGHT + 8}">
    <line x1="0" x2="100%" y1="0" y2="0"></line>
    <text x="-6" y="4" text-anchor="end">${chart.highest().toPlainString()}</text>
    <line x1="0" x2="100%" y1="${SizeChart.HEIGHT}" y2="${SizeChart.HEIGHT}"></line>
    <text x="-6" y="${SizeChart.HEIGHT + 4}" text-anchor="end">0</text>
    !{SizeChart.Step before = chart.steps().getFirst();}
    @for(SizeChart.Step step : chart.steps())
      @if(before.to().equals(step.from()))<line class="value" x1="${step.from()}" x2="${step.from()}" y1="${chart.y(before.value())}" y2="${chart.y(step.value())}"></line>@endif
      <line class="value" x1="${step.from()}" x2="${step.to()}" y1="${chart.y(step.value())}" y2="${chart.y(step.value())}"></line>
      !{before = step;}
    @endfor
  </svg>
</figure>
