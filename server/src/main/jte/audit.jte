@import dev.mainstay.server.audit.AuditLog
@import dev.mainstay.server.pages.Frame
@import java.util.List
@import java.util.Optional
@param Frame frame
@param AuditLog.Entries view
@template.layout(frame = frame, title = "Audit log", body = @`
  @if(frame.cluster().isEmpty())<h1>Audit log</h1>@endif
  <section class="card">
    <div class="heading"><h2>Newest entries first</h2><a class="button plain" href="${frame.path()}/download">Download all</a></div>
    @template.parts.table(label = "Audit log", columns = List.of("Time", "User", "Address", "Cluster", "Action", "Detail"), rows = @`
      @for(AuditLog.Entry entry : view.entries())
        <tr><td>@template.parts.time(at = Optional.of(entry.at()), style = "absolute")</td><td>${entry.actor()}@if(entry.token().isPresent())<div class="muted small">Token ${entry.token().get()}</div>@endif</td><td>${entry.address()}</td><td>${entry.cluster()}</td><td><code>${entry.action()}</code></td><td class="long">${entry.detail()}</td></tr>
      @endfor
    `)
    @if(view.next().isPresent())<p><a href="${frame.path()}?skip=${view.next().get()}">Older entries</a></p>@endif
  </section>
`)
