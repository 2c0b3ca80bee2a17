@import dev.mainstay.server.accounts.Grants
@import dev.mainstay.server.http.Role
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.storage.Words
@import java.util.List
@param Frame frame
@param String path
@param List<Grants.Grant> grants
@if(!grants.isEmpty())
  @template.parts.table(label = "Roles", columns = List.of("User or group", "Role", ""), rows = @`
    @for(Grants.Grant grant : grants)
      <tr>
        <td>${grant.subject()}</td><td>${Words.of(grant.role())}</td>
        <td>@template.parts.form(frame = frame, action = path + "/delete", button = "Remove", look = "link", layout = "inline", body = @`<input type="hidden" name="subject" value="${grant.subject()}">`)</td>
      </tr>
    @endfor
  `)
@endif
@template.parts.form(frame = frame, action = path, button = "Set role", look = "plain", body = @`
  <label>User, or group:NAME<input name="subject" required autocomplete="off"></label>
  <label>Role<select name="role">@template.parts.options(values = Words.all(Role.class))</select></label>
`)
