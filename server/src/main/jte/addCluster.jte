@import dev.mainstay.server.clusters.FileSet
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.setup.Setup
@param Frame frame
@param String view
@template.layout(frame = frame, title = "Add a cluster", body = @`
  <h1>Add a cluster</h1>
  <p class="muted">No host is changed until you approve a plan.</p>
  <div hx-get="${Setup.PATH}" hx-trigger="load"></div>
  <div class="columns">
    <section class="card">
      <h2>Start with empty hosts</h2>
      <p class="muted">Enter their addresses. Mainstay checks them and installs Kubernetes.</p>
      <a class="button primary" href="/add-cluster/create">Create a cluster</a>
    </section>
    <section class="card">
      <h2>Start with a provider</h2>
      <p class="muted">Enter its credentials. Mainstay creates the servers and installs Kubernetes.</p>
      <a class="button plain" href="/add-cluster/provider">Use a provider</a>
    </section>
    <section class="card">
      <h2>Start with a kubeadm cluster</h2>
      <p class="muted">Enter the address of a master. Your workloads keep running.</p>
      <a class="button plain" href="/add-cluster/adopt">Adopt a cluster</a>
    </section>
  </div>
  <section class="card">
    <h2>Start with a cluster file</h2>
    <p class="muted">Paste the cluster file of a new or a running cluster. It offers all settings, such as node names and a jump host.</p>
    @template.parts.form(frame = frame, action = "/clusters", button = "Add the cluster", look = "plain", layout = "stack", body = @`
      @template.parts.editor(path = FileSet.CLUSTER_FILE, text = "name: example\nkubernetes: " + view + "\nmasters:\n  m1: 192.0.2.11\n  m2: 192.0.2.12\n  m3: 192.0.2.13\nworkers:\n  w1: 192.0.2.21\n")
      @template.parts.moreFiles()
      <label>Private SSH key, without a passphrase<textarea name="sshKey" rows="3" spellcheck="false" autocomplete="off"></textarea></label>
      <label>Pinned host keys from .mainstay/NAME/known_hosts (optional)<textarea name="knownHosts" rows="3" spellcheck="false"></textarea></label>
    `)
  </section>
`)
