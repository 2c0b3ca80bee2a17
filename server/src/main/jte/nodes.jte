@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.NodePages
@import dev.mainstay.server.pages.SizeChart
@param Frame frame
@param NodePages.TablePage view
@template.layout(frame = frame, title = "Nodes", body = @`
  <section class="card">
    <div class="heading">
      <h2>Nodes</h2>
      <form class="fields" method="get" action="${frame.base()}/nodes" role="search">
        <input type="search" name="filter" value="${view.filter()}" placeholder="Name, role, pool, state" aria-label="Filter by name, role, pool, address, state or version">
        <button class="plain">Filter</button>
      </form>
    </div>
    @template.parts.live(view = view.table())
  </section>
  @if(!view.charts().isEmpty())
    <section class="card">
      <h2>Size over time</h2>
      @for(SizeChart chart : view.charts())@template.parts.size(chart = chart)@endfor
    </section>
  @endif
`)
