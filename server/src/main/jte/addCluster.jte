@import dev.mainstay.server.clusters.FileSet
@import dev.mainstay.server.pages.Frame
@param Frame frame
@param String view
@template.layout(frame = frame, title = "Add a cluster", body = @`
  <h1>Add a cluster</h1>
  <section class="card">
    <p class="muted">Paste the cluster file of a new or a running cluster. No host is changed until you approve a plan.</p>
    @template.parts.form(frame = frame, action = "/clusters", button = "Add the cluster", layout = "stack", body = @`
      @template.parts.editor(path = FileSet.CLUSTER_FILE, text = "name: example\nkubernetes: " + view + "\nmasters:\n  m1: 192.0.2.11\n  m2: 192.0.2.12\n  m3: 192.0.2.13\nworkers:\n  w1: 192.0.2.21\n")
      @template.parts.moreFiles()
      <label>Private SSH key, without a passphrase<textarea name="sshKey" rows="3" spellcheck="false" autocomplete="off"></textarea></label>
      <label>Pinned host keys from .mainstay/NAME/known_hosts (optional)<textarea name="knownHosts" rows="3" spellcheck="false"></textarea></label>
    `)
  </section>
`)
