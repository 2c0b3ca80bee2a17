@import dev.mainstay.operations.json.DrillJson
@import dev.mainstay.server.pages.DrillChart
@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.runs.DrillResult
@import java.util.List
@param DrillResult result
@for(DrillJson.RoundJson round : result.summary().rounds())
  <section class="card">
    <div class="heading"><h2>${result.summary().fault()} on ${round.target()}</h2><span class="muted small">Healthy again after: ${Show.millis(round.recoveryMs())}</span></div>
    @template.parts.table(label = "Figures for " + round.target(), columns = List.of("Seen from", "Requests", "Failed", "Slowest", "Longest silence", "Marked down after"), rows = @`
      @for(DrillJson.NodeJson node : round.nodes())
        <tr><td>${node.name()}</td><td>${node.sent()}</td><td>${node.failed()}</td><td>${Show.millis(node.slowestMs())}</td><td>${Show.millis(node.longestSilenceMs())}</td><td>${Show.millis(node.downAfterMs())}</td></tr>
      @endfor
    `)
    <p class="muted small">Each dot is the slowest request of an interval. A red bar marks failed requests. The shaded area is the fault.</p>
    @for(DrillResult.Series series : result.series().stream().filter(one -> one.target().equals(round.target())).toList())
      !{DrillChart chart = new DrillChart(series);}
      <figure class="chart">
        <figcaption><strong>${series.node()}</strong> <span class="muted">${chart.description()}</span></figcaption>
        <svg aria-hidden="true" height="${DrillChart.HEIGHT + 30}">
          <rect class="fault" x="${chart.x(0)}" width="${chart.faultWidth()}" height="${DrillChart.HEIGHT + 12}"></rect>
          @for(long millis : DrillChart.GRID)
            <line x1="0" x2="100%" y1="${DrillChart.y(millis)}" y2="${DrillChart.y(millis)}"></line>
            <text x="-6" y="${DrillChart.y(millis) + 4}" text-anchor="end">${millis < 1000 ? millis + " ms" : millis / 1000 + " s"}</text>
          @endfor
          <text x="-6" y="${DrillChart.HEIGHT + 12}" text-anchor="end">errors</text>
          @for(long at : chart.ticks())<text x="${chart.x(at)}" y="${DrillChart.HEIGHT + 26}" text-anchor="middle">${at / 1000} s</text>@endfor
          @for(DrillResult.Point point : series.points())
            <circle cx="${chart.x(point.atMs())}" cy="${DrillChart.y(point.slowestMs())}" r="2"></circle>
            @if(point.failed() > 0)<rect class="failed" x="${chart.x(point.atMs())}" y="${DrillChart.HEIGHT + 2}" width="3" height="10"></rect>@endif
          @endfor
        </svg>
      </figure>
    @endfor
  </section>
@endfor
