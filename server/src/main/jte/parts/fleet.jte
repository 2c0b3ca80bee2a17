@import dev.mainstay.server.health.Observations
@import dev.mainstay.server.pages.FleetPages
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.runs.Run
@import dev.mainstay.server.storage.Words
@param Frame frame
@param FleetPages.FleetView view
<p class="counts">@for(var count : view.counts().entrySet())<span class="badge ${Show.tone(count.getKey())}">${count.getValue()} ${Words.of(count.getKey())}</span> @endfor</p>
<section class="card">
  @if(view.clusters().isEmpty())
    <p class="empty">${!view.counts().isEmpty() ? "No cluster matches the filter." : frame.isServerAdmin() ? "The console has no clusters yet. Add one to get started." : "You have no role in any cluster yet. Ask an administrator for access."}</p>
  @else
    <table class="fleet">
      <thead><tr><th scope="col">Cluster</th><th scope="col">Health</th><th scope="col">Version</th><th scope="col">Certificates</th><th scope="col">Last etcd backup</th><th scope="col">Drift</th><th scope="col">Last seen</th></tr></thead>
      <tbody>
      @for(Observations.Summary cluster : view.clusters())
        !{Run run = view.runs().get(cluster.name());}
        <tr>
          <th scope="row"><a href="/clusters/${cluster.name()}">${cluster.name()}</a></th>
          <td>@template.parts.badge(state = cluster.health()) @if(run != null)<a class="small" href="${run.path()}">#${run.number()} ${Show.label(run.state())}</a>@endif @if(cluster.reason().isPresent())<a class="reason small" href="/clusters/${cluster.name()}">${cluster.reason().get()}</a>@endif</td>
          <td data-label="Version">${cluster.version().orElse("–")} @if(cluster.upgrade().isPresent())<span class="muted small">${cluster.upgrade().get()} available</span>@endif</td>
          <td data-label="Certificates">
            @if(cluster.certificatesExpireAt().isPresent())
              !{long days = view.daysUntil(cluster.certificatesExpireAt().get());}
              <span class="${days < 7 ? "badge bad" : days < 30 ? "badge warn" : "plain"}">${cluster.certificatesExpireAt().get().isBefore(view.now()) ? "Expired" : Show.count(days, "day")}</span>
            @else–@endif
          </td>
          <td data-label="Last etcd backup">@template.parts.time(at = cluster.backupAt(), missing = "none found")</td>
          <td data-label="Drift">@if(cluster.drift().isEmpty())<span class="muted">unknown</span>@elseif(cluster.drift().get() == 0)none@else<span class="badge warn">${Show.count(cluster.drift().get(), "step")}</span>@endif</td>
          <td data-label="Last seen">@template.parts.time(at = cluster.seenAt(), missing = "never")</td>
        </tr>
      @endfor
      </tbody>
    </table>
  @endif
</section>
<p class="actions">@if(view.skip() > 0)<a href="${view.pageUrl(-1)}">Previous page</a>@endif @if(view.hasMore())<a href="${view.pageUrl(1)}">Next page</a>@endif</p>
