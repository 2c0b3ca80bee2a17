@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.SettingsPages
@import dev.mainstay.server.pages.Show
@param Frame frame
@param SettingsPages.SignInView view
@template.layout(frame = frame, title = "Sign in", body = @`
  <section class="card narrow">
    <h1>Sign in</h1>
    @if(view.hasOidc())<p><a class="button primary" href="/login/oidc?next=${Show.query(view.next())}">Sign in with single sign-on</a></p>@endif
    @template.parts.form(frame = frame, action = "/login", button = "Sign in", layout = "stack", look = view.hasOidc() ? "plain" : "primary", body = @`
      <input type="hidden" name="next" value="${view.next()}">
      <label>User name<input name="user" required autocomplete="username" autocapitalize="off"></label>
      <label>Password<input name="password" type="password" required autocomplete="current-password"></label>
    `)
    <p class="muted small">No password yet? Run <code>mainstay serve login</code> on the console's machine to get a one-time link.</p>
  </section>
`)
