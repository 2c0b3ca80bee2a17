@import dev.mainstay.server.http.Role
@import dev.mainstay.server.http.Token
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.SettingsPages
@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.storage.Words
@import java.util.List
@import java.util.Optional
@import java.util.TreeMap
@param Frame frame
@param SettingsPages.AccountView view
@template.layout(frame = frame, title = "Account", body = @`
  <h1>${view.user().name()}</h1>
  @if(view.isSaved())<p class="notice good">Your password is saved. Your other sessions have ended.</p>@endif
  <section class="card">
    <h2>Roles</h2>
    <ul class="list">
      @for(var role : new TreeMap<>(frame.user().get().roles()).entrySet())
        <li>${Show.label(role.getValue())} in ${role.getKey().equals("*") ? "all clusters" : role.getKey()}</li>
      @else
        <li class="muted">You have no role yet. Ask an administrator for access.</li>
      @endfor
    </ul>
    @if(view.user().isLocal())
      <h2>Password</h2>
      @if(view.user().hasPassword())<p class="muted">Changing your password revokes your tokens.</p>@endif
      @template.parts.form(frame = frame, action = "/account/password", button = "Save the password", look = "plain", body = @`
        @if(view.user().hasPassword())<label>Current password<input name="current" type="password" required autocomplete="current-password"></label>@endif
        <label>New password<input name="password" type="password" required minlength="12" autocomplete="new-password"></label>
      `)
    @endif
  </section>
  <section class="card">
    <h2>API tokens</h2>
    <p class="muted">A token acts as you, with at most the role that you choose. The <a href="/api/openapi.json">OpenAPI document</a> describes the API.</p>
    @if(!view.tokens().isEmpty())
      @template.parts.table(label = "Tokens", columns = List.of("Name", "Role", "Cluster", "Expires", ""), rows = @`
        @for(Token token : view.tokens())
          <tr>
            <td>${token.name()}</td><td>${Words.of(token.role())}</td><td>${token.cluster().equals("*") ? "all" : token.cluster()}</td><td>@template.parts.time(at = Optional.of(token.expiresAt()))</td>
            <td>@template.parts.form(frame = frame, action = "/tokens/" + token.id() + "/delete", button = "Revoke", look = "link", layout = "inline asks")</td>
          </tr>
        @endfor
      `)
    @endif
    @template.parts.form(frame = frame, action = "/tokens", button = "Create a token", look = "plain", body = @`
      <label>Name<input name="name" required autocomplete="off"></label>
      <label>Role<select name="role">@template.parts.options(values = Words.all(Role.class))</select></label>
      <label>Cluster (optional)<input name="cluster" size="12" autocomplete="off"></label>
      <label>Days<input name="days" type="number" min="1" max="365" value="90"></label>
    `)
  </section>
`)
