@import dev.mainstay.server.setup.Setup
@import java.util.List
@param List<Setup> view
@if(!view.isEmpty())
  <section class="card">
    <h2>Unfinished setups</h2>
    <ul class="list">
      @for(Setup setup : view)<li><a href="${setup.path(setup.step())}">Continue with ${setup.hosts().name()}</a> <span class="muted">Next step: ${setup.step().title()}</span></li>@endfor
    </ul>
  </section>
@endif
