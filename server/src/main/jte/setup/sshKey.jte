@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.setup.Setup
@import dev.mainstay.server.setup.SetupStep
@param Frame frame
@param Setup view
@template.setup.step(frame = frame, hosts = view.hosts(), setup = view, step = SetupStep.SSH_KEY, body = @`
  <h2>Install the SSH key</h2>
  <p>The console has generated a key for this cluster. Authorize it for <strong>${view.hosts().user()}</strong> on every master and worker. The private key never leaves the console.</p>
  <pre class="copyable" id="public-key">${view.publicKey()}</pre>
  <button type="button" class="plain" data-copy="public-key" aria-live="polite">Copy the key</button>
  <p>For example, run this command as that user on each host:</p>
  <pre class="copyable" id="install-key">(umask 077; mkdir -p ~/.ssh; printf '\n%s\n' '${view.publicKey()}' &gt;&gt; ~/.ssh/authorized_keys)</pre>
  <button type="button" class="plain" data-copy="install-key" aria-live="polite">Copy the command</button>
  @template.parts.form(frame = frame, action = view.path(SetupStep.CHECKS), button = "Connect to the hosts", body = @`@template.setup.waiting()`)
`)
