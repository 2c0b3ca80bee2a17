@import dev.mainstay.server.accounts.Credentials
@param Credentials.NewToken view
<div class="notice good">Copy the token now. It is not shown again.<br><code class="secret">${view.secret()}</code></div>
