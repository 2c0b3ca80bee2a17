@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.setup.HostsReport
@import dev.mainstay.server.setup.Setup
@import dev.mainstay.server.setup.SetupStep
@param Frame frame
@param Setup view
@template.setup.step(frame = frame, hosts = view.hosts(), setup = view, step = SetupStep.HOST_KEYS, body = @`
  !{HostsReport report = view.report().get();}
  !{var unconfirmed = view.unconfirmed();}
  <h2>Confirm the host keys</h2>
  <p class="muted">Compare each fingerprint with the output of <code>cat /etc/ssh/ssh_host_*_key.pub | ssh-keygen -lf -</code> on the host. The console logs in only to hosts whose key you have confirmed.</p>
  @if(view.hosts().adopts())<p class="muted">The other nodes appear here after the console has logged in to a master.</p>@endif
  <ul class="list">
    @for(var key : report.fingerprints().entrySet())
      <li>
        <strong>${key.getKey()}</strong>
        @if(!unconfirmed.containsKey(key.getKey()))
          <span class="badge good">Confirmed</span>
        @elseif(view.confirmed().containsKey(key.getKey()))
          <span class="badge bad">Changed since you confirmed it</span>
        @else
          <span class="badge warn">New</span>
        @endif
        <div><code>${key.getValue()}</code></div>
      </li>
    @endfor
    @for(HostsReport.HostResult host : report.hosts())
      @if(host.hasFailed() && !report.isComplete())
        @template.setup.host(host = host, isChecked = false)
      @endif
    @endfor
  </ul>
  @template.parts.form(frame = frame, action = view.path(SetupStep.HOST_KEYS), button = unconfirmed.isEmpty() ? "Check the hosts" : "Confirm and check", body = @`
    @for(var key : unconfirmed.entrySet())<input type="hidden" name="trust.${key.getKey()}" value="${key.getValue()}">@endfor
    @template.setup.waiting()
  `)
`)
