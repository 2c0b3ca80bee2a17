@import dev.mainstay.server.clusters.Secrets
@import dev.mainstay.server.clusters.StateFiles
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.SettingsPages
@import dev.mainstay.server.runs.RunKind
@import java.util.List
@import java.util.Optional
@param Frame frame
@param SettingsPages.SettingsView view
!{boolean needsSecond = view.cluster().needsSecondPerson();}
@template.layout(frame = frame, title = "Settings", body = @`
  <div class="columns">
    <section class="card">
      <h2>Approval</h2>
      <p class="muted">${needsSecond ? "A second person must approve every plan." : "Operators may approve their own plans."}</p>
      @template.parts.form(frame = frame, action = frame.base(), button = needsSecond ? "Allow own approvals" : "Require a second person", look = "plain", body = @`<input type="hidden" name="needsSecondPerson" value="${String.valueOf(!needsSecond)}">`)
      <h2>Roles in this cluster</h2>
      <p class="muted">Roles in all clusters apply as well.</p>
      @template.parts.grants(frame = frame, path = frame.base() + "/grants", grants = view.grants())
    </section>
    <section class="card">
      <h2>Secrets</h2>
      <p class="muted">They are stored encrypted and are never shown again. Names are <code>ssh-key</code>, <code>env:NAME</code>, <code>file:PATH</code>, <code>sudo-password</code> and <code>age-identity</code>.</p>
      @for(String name : view.secrets().missing())<p class="notice warn">The cluster file needs the secret <code>${name}</code>.</p>@endfor
      <ul class="list">
        @for(Secrets.StoredSecret secret : view.secrets().secrets())
          <li class="heading">
            <div><code>${secret.name()}</code><div class="muted small">${secret.updatedBy()}, @template.parts.time(at = Optional.of(secret.updatedAt()))</div></div>
            @template.parts.form(frame = frame, action = frame.base() + "/secrets/delete", button = "Delete", look = "link", layout = "inline asks", body = @`<input type="hidden" name="name" value="${secret.name()}">`)
          </li>
        @endfor
      </ul>
      @template.parts.form(frame = frame, action = frame.base() + "/secrets", button = "Set the secret", look = "plain", layout = "stack", body = @`
        <label>Name<input name="name" required autocomplete="off" value="${view.secrets().missing().stream().findFirst().orElse("")}"></label>
        <label>Value<textarea name="value" rows="3" required spellcheck="false" autocomplete="off"></textarea></label>
      `)
    </section>
  </div>
  <section class="card">
    <h2>SSH host keys</h2>
    @if(view.hostKeys().isEmpty())
      <p class="muted">No host key is pinned. Plan an apply to see and trust the keys of the hosts.</p>
    @else
      @template.parts.table(label = "Host keys", columns = List.of("Node", "Fingerprint", ""), rows = @`
        @for(StateFiles.HostKey key : view.hostKeys())
          <tr><td>${key.node()}</td><td><code>${key.fingerprint()}</code></td><td>@template.parts.form(frame = frame, action = frame.base() + "/host-keys/" + key.node() + "/delete", button = "Forget", look = "link", layout = "inline asks")</td></tr>
        @endfor
      `)
    @endif
  </section>
  <div class="columns">
    <section class="card">
      <h2>Remove from the console</h2>
      <p class="muted">The console forgets the files, secrets and runs of this cluster. The cluster keeps running.</p>
      @template.parts.form(frame = frame, action = frame.base() + "/delete", button = "Remove", look = "danger", body = @`<label>Enter the name of the cluster<input name="confirm" required autocomplete="off"></label>`)
    </section>
    <section class="card">
      <h2>Reset the cluster</h2>
      <p class="muted">A reset deletes the cluster and everything on it from its hosts. You review the plan first.</p>
      @template.parts.start(frame = frame, kind = RunKind.RESET, button = "Plan the reset")
    </section>
    <section class="card">
      <h2>Delete the servers</h2>
      <p class="muted">If the cluster has a provider, this deletes everything that Mainstay created there. It first takes the configured backups, and its plan names the data that they do not save.</p>
      @template.parts.start(frame = frame, kind = RunKind.DESTROY, button = "Plan the deletion", body = @`<label class="check"><input type="checkbox" name="volumes" value="abandon">Take no last backup</label>`)
    </section>
  </div>
`)
