@import dev.mainstay.server.pages.FleetPages
@import dev.mainstay.server.pages.Frame
@param Frame frame
@param FleetPages.FleetPage view
@template.layout(frame = frame, title = "Fleet", body = @`
  <div class="heading">
    <h1>Fleet</h1>
    <form method="get" action="/" role="search"><input type="search" name="filter" value="${view.filter()}" placeholder="Filter by name" aria-label="Filter by name"></form>
    @if(frame.isServerAdmin())<a class="button plain" href="/add-cluster">Add a cluster</a>@endif
  </div>
  @template.parts.live(view = view.table())
`)
