@import dev.mainstay.server.accounts.Credentials
@import dev.mainstay.server.accounts.Users
@import dev.mainstay.server.http.Role
@import dev.mainstay.server.notifications.Event
@import dev.mainstay.server.notifications.Webhooks
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.SettingsPages
@import dev.mainstay.server.storage.Words
@import java.util.List
@import java.util.Optional
@param Frame frame
@param SettingsPages.AdminView view
@template.layout(frame = frame, title = "Administration", body = @`
  <h1>Administration</h1>
  @if(view.isSaved())<p class="notice good">The password is saved.</p>@endif
  <div class="columns">
    <section class="card">
      <h2>Users</h2>
      @template.parts.table(label = "Users", columns = List.of("Name", "Signs in with", ""), rows = @`
        @for(Users.User user : view.users())
          <tr>
            <td>${user.name()}</td><td>${!user.isLocal() ? "single sign-on" : user.hasPassword() ? "password" : "one-time link"}</td>
            <td>@if(!user.name().equals(frame.user().get().name()))@template.parts.form(frame = frame, action = "/users/delete", button = "Delete", look = "link", layout = "inline asks", body = @`<input type="hidden" name="name" value="${user.name()}">`)@endif</td>
          </tr>
        @endfor
      `)
      @template.parts.form(frame = frame, action = "/users", button = "Create the user", look = "plain", body = @`
        <label>New user<input name="name" required size="12" autocomplete="off"></label>
        <label>Password<input name="password" type="password" required minlength="12" size="14" autocomplete="new-password"></label>
        <label>Role in all clusters<select name="role"><option value="">none</option>@template.parts.options(values = Words.all(Role.class))</select></label>
      `)
    </section>
    <section class="card">
      <h2>Roles in all clusters</h2>
      <p class="muted">An admin of all clusters also administers the console.</p>
      @template.parts.grants(frame = frame, path = "/grants", grants = view.grants())
      <h2>Reset a password</h2>
      <p class="muted">This also revokes the sessions and tokens of the user.</p>
      @template.parts.form(frame = frame, action = "/users/password", button = "Reset", look = "plain", body = @`
        <label>User<select name="name">@template.parts.options(values = view.users().stream().filter(Users.User::isLocal).map(Users.User::name).toList())</select></label>
        <label>New password<input name="password" type="password" required minlength="12" autocomplete="new-password"></label>
      `)
    </section>
  </div>
  <section class="card">
    <h2>API tokens</h2>
    @if(view.tokens().isEmpty())
      <p class="empty">No user has a token.</p>
    @else
      @template.parts.table(label = "Tokens", columns = List.of("User", "Token", "Role", "Cluster", "Expires", ""), rows = @`
        @for(Credentials.UserToken owned : view.tokens())
          <tr>
            <td>${owned.user()}</td><td>${owned.token().label()}</td><td>${Words.of(owned.token().role())}</td><td>${owned.token().cluster().equals("*") ? "all" : owned.token().cluster()}</td>
            <td>@template.parts.time(at = Optional.of(owned.token().expiresAt()))</td>
            <td>@template.parts.form(frame = frame, action = "/users/tokens/" + owned.token().id() + "/delete", button = "Revoke", look = "link", layout = "inline asks")</td>
          </tr>
        @endfor
      `)
    @endif
  </section>
  <section class="card">
    <h2>Retention</h2>
    <p class="muted">Saving deletes older runs, logs and unused revisions immediately. Older backups are deleted after the next backup. The audit log is kept.</p>
    @template.parts.form(frame = frame, action = "/retention", button = "Save the periods", look = "plain", body = @`
      <label>Days of history<input name="historyDays" type="number" min="1" max="36500" value="${view.retention().historyDays()}"></label>
      <label>Days of backups<input name="backupDays" type="number" min="1" max="36500" value="${view.retention().backupDays()}"></label>
      <label>Minimum number of backups<input name="minBackups" type="number" min="1" max="36500" value="${view.retention().minBackups()}"></label>
      <label>Hours to approve a plan<input name="planHours" type="number" min="1" max="36500" value="${view.retention().planHours()}"></label>
      <label>Hours to start an approved run<input name="approvalHours" type="number" min="1" max="36500" value="${view.retention().approvalHours()}"></label>
    `)
  </section>
  <section class="card">
    <h2>Webhooks</h2>
    <p class="muted">Messages are in the format of Slack's incoming webhooks. A URL is stored encrypted and is never shown again.</p>
    @if(!view.webhooks().isEmpty())
      @template.parts.table(label = "Webhooks", columns = List.of("Host", "Cluster", "Events", "Last delivery", ""), rows = @`
        @for(Webhooks.Webhook webhook : view.webhooks())
          <tr>
            <td>${webhook.host()}</td><td>${webhook.cluster().equals("*") ? "all" : webhook.cluster()}</td>
            <td>${String.join(", ", webhook.events().stream().map(Words::of).toList())}</td><td>${webhook.lastResult().isEmpty() ? "–" : webhook.lastResult()}</td>
            <td>
              @template.parts.form(frame = frame, action = "/webhooks/" + webhook.id() + "/test", button = "Test", look = "link", layout = "inline")
              @template.parts.form(frame = frame, action = "/webhooks/" + webhook.id() + "/delete", button = "Delete", look = "link", layout = "inline asks")
            </td>
          </tr>
        @endfor
      `)
    @endif
    @template.parts.form(frame = frame, action = "/webhooks", button = "Add the webhook", look = "plain", body = @`
      <label>URL<input name="url" type="url" required size="36" autocomplete="off"></label>
      <label>Cluster (optional)<input name="cluster" size="12" autocomplete="off"></label>
      @template.parts.checkboxes(legend = "Events", name = "events", values = Words.all(Event.class))
    `)
  </section>
`)
