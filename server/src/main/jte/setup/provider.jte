@import dev.mainstay.server.pages.Frame
@import java.util.List
@param Frame frame
@param List<String> view
@template.layout(frame = frame, title = "Use a provider", body = @`
  <h1>Use a provider</h1>
  <p class="muted">Mainstay chooses the cheapest suitable type. No server is created until you approve the plan, which shows the price.</p>
  <section class="card">
    @template.parts.form(frame = frame, action = "/add-cluster/provider", button = "Show the plan", layout = "stack", body = @`
      <label>Name of the cluster<input name="name" required autocomplete="off"></label>
      <label>Provider<select name="provider">@for(String name : view)<option>${name}</option>@endfor</select></label>
      <label>API token<input name="token" type="password" autocomplete="off"></label>
      <label>Settings, one KEY=VALUE on each line<textarea name="settings" rows="4" spellcheck="false"></textarea></label>
      <p class="muted">Hetzner needs none. Proxmox needs url, network, addresses and image. A command needs path.</p>
      <label>CA certificate of the API (optional)<textarea name="ca" rows="2" spellcheck="false"></textarea></label>
      <label>Masters<input name="masters" type="number" min="1" value="3" required></label>
      <label>Workers<input name="workers" type="number" min="0" value="2" required></label>
    `)
  </section>
`)
