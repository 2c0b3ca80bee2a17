@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.setup.HostsForm
@param Frame frame
@param String action
@param HostsForm hosts
<h2>Enter the hosts</h2>
<p class="muted">
  Enter one IP address or DNS name on each line.
  @if(hosts.adopts())
    One master is enough to find the other nodes. Also list each node that has another address for SSH than in Kubernetes. If certificates have expired, list all nodes.
  @else
    With three masters, the cluster survives the loss of one. Without workers, the masters run your pods.
  @endif
</p>
@template.parts.form(frame = frame, action = action, button = "Continue", layout = "stack remembers", body = @`
  <input type="hidden" name="adopts" value="${String.valueOf(hosts.adopts())}">
  <label>Name of the cluster<input name="name" value="${hosts.name()}" required autocomplete="off" autocapitalize="off"></label>
  <label>${hosts.adopts() ? "Address of a master" : "Addresses of the masters"}<textarea name="masters" rows="3" required spellcheck="false" autocapitalize="off">${String.join("\n", hosts.masters())}</textarea></label>
  @if(!hosts.adopts())
    <label>Addresses of the workers<textarea name="workers" rows="3" spellcheck="false" autocapitalize="off">${String.join("\n", hosts.workers())}</textarea></label>
  @endif
  <div class="fields">
    <label>SSH user<input name="user" value="${hosts.user()}" required size="12" autocomplete="off" autocapitalize="off"></label>
    <label>SSH port<input name="port" type="number" min="1" max="65535" value="${hosts.port()}" required></label>
    <label>Password for sudo (optional)<input name="sudoPassword" type="password" autocomplete="new-password" placeholder="${hosts.name().isEmpty() ? "" : "unchanged"}"></label>
  </div>
  @if(!hosts.adopts())
    <div class="fields">
      <label>Kubernetes version<input name="version" value="${hosts.version()}" required size="12" autocomplete="off"></label>
      <label>Pod CIDR (optional)<input name="pods" value="${hosts.pods()}" size="16" autocomplete="off"></label>
      <label>Service CIDR (optional)<input name="services" value="${hosts.services()}" size="16" autocomplete="off"></label>
    </div>
  @endif
`)
