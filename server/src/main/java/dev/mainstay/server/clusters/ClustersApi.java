package dev.mainstay.server.clusters;

import static dev.mainstay.server.http.Field.Type.FLAG;
import static dev.mainstay.server.http.Field.Type.TEXT;

import dev.mainstay.bundle.BundleCache;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.work.Jobs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The operations that add and remove clusters, and that change their settings and secrets.
 *
 * @param onRemoved receives the name of a cluster that was removed from the server
 */
public record ClustersApi(
    Workspaces workspaces,
    Revocations revocations,
    Jobs jobs,
    AuditLog audit,
    Consumer<String> onRemoved) {
  private static final String SETTINGS = "/clusters/{cluster}/settings";

  /**
   * {@code missing} names the secrets that the current revision needs and the server does not have.
   */
  public record SecretList(List<Secrets.StoredSecret> secrets, List<String> missing) {}

  /** The pinned SSH host keys. */
  public record HostKeyList(List<StateFiles.HostKey> hostKeys) {}

  public void addTo(Routes routes) {
    routes
        .api("POST", "/clusters", Access.SERVER_ADMIN, "Add a cluster. No host is changed.")
        .fields(Revisions.FILES)
        .optional("sshKey", TEXT, "The private key to log in to the hosts with.")
        .optional("knownHosts", TEXT, "The content of .mainstay/NAME/known_hosts.")
        .acceptsBytes(Revisions.MAX_REQUEST)
        .returns(
            Clusters.Cluster.class,
            this::add,
            (_, cluster) -> Reply.redirect("/clusters/" + cluster.name()));
    routes
        .api("GET", "/clusters/{cluster}", Access.VIEWER, "Show the settings of a cluster.")
        .returns(Clusters.Cluster.class, call -> clusters().get(call.cluster()));
    routes
        .api("PUT", "/clusters/{cluster}", Access.ADMIN, "Change the settings of a cluster.")
        .required(
            "needsSecondPerson",
            FLAG,
            "Whether a run must be approved by someone other than its author.")
        .changes(this::configure, SETTINGS);
    routes
        .api(
            "DELETE",
            "/clusters/{cluster}",
            Access.ADMIN,
            "Remove a cluster from the console. No host is changed.")
        .required("confirm", TEXT, "The name of the cluster.")
        .changes(this::remove, "/");

    routes
        .api("GET", "/clusters/{cluster}/secrets", Access.ADMIN, "List the names of the secrets.")
        .returns(SecretList.class, call -> secrets(call.cluster()));
    routes
        .api(
            "PUT",
            "/clusters/{cluster}/secrets",
            Access.ADMIN,
            "Set a secret. It cannot be read again.")
        .required("name", TEXT, Secrets.NAMES + ".")
        .required("value", TEXT, "The secret.")
        .changes(this::setSecret, SETTINGS);
    routes
        .api("DELETE", "/clusters/{cluster}/secrets", Access.ADMIN, "Delete a secret.")
        .required("name", TEXT, "The name of the secret.")
        .changes(this::deleteSecret, SETTINGS);

    routes
        .api(
            "GET", "/clusters/{cluster}/host-keys", Access.VIEWER, "List the pinned SSH host keys.")
        .returns(
            HostKeyList.class,
            call -> new HostKeyList(workspaces.stateFiles().hostKeys(call.cluster())));
    routes
        .api(
            "DELETE",
            "/clusters/{cluster}/host-keys/{node}",
            Access.ADMIN,
            "Forget the host key of a node.")
        .changes(this::forgetHostKey, SETTINGS);
  }

  public SecretList secrets(String cluster) {
    return new SecretList(workspaces.secrets().list(cluster), workspaces.missingSecrets(cluster));
  }

  private Clusters.Cluster add(Call call) {
    String key = call.input().verbatim("sshKey");
    String name =
        add(
            call,
            FileSet.EMPTY.edited(call.input()).withoutSensitiveOutputs(),
            key.isBlank() ? Map.of() : Map.of(Secrets.SSH_KEY, key),
            call.input().verbatim("knownHosts"));
    jobs.recheck(name);
    return clusters().get(name);
  }

  /**
   * Stores a new cluster, and returns its name. It submits no job, so it can be part of a
   * transaction.
   */
  public String add(Call call, FileSet files, Map<String, String> secrets, String knownHosts) {
    ClusterFile.Decoded decoded = workspaces.validate(files);
    String name =
        decoded.spec().orElseThrow(() -> Workspace.invalid(decoded.problems())).name().value();
    Optional.ofNullable(secrets.get(Secrets.SSH_KEY))
        .ifPresent(key -> Secrets.checkSshKey(Secrets.SSH_KEY, key));
    if (!clusters().create(name, files, call.caller().name(), "Added to the console")) {
      throw Rejected.conflict(
          "the console already has a cluster named " + name,
          "To change that cluster, create a revision.");
    }
    secrets.forEach(
        (secret, value) -> workspaces.secrets().set(name, secret, value, call.caller().name()));
    workspaces.stateFiles().addHostKeys(name, knownHosts);
    audit.record(call, name, "cluster.add", "");
    return name;
  }

  private void configure(Call call) {
    boolean isNeeded = Boolean.parseBoolean(call.input().text("needsSecondPerson"));
    clusters().setNeedsSecondPerson(call.cluster(), isNeeded);
    audit.record(
        call,
        "cluster.configure",
        isNeeded ? "a second person must approve" : "authors may approve");
  }

  private void remove(Call call) {
    call.requireConfirmation(
        "This deletes the revisions, secrets and runs of the cluster from the console.");
    revocations.revoke(
        call.cluster(),
        Revocations.Kind.CLUSTER,
        call.cluster(),
        () -> clusters().delete(call.cluster()));
    audit.record(call, "cluster.remove", "");
    onRemoved.accept(call.cluster());
    try {
      BundleCache.delete(workspaces.directory().caches().resolve(call.cluster()));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private void setSecret(Call call) {
    String name =
        workspaces
            .secrets()
            .set(
                call.cluster(),
                call.input().text("name"),
                call.input().verbatim("value"),
                call.caller().name());
    audit.record(call, "secret.set", name);
    jobs.recheck(call.cluster());
  }

  private void deleteSecret(Call call) {
    String name = call.input().text("name");
    revocations.revoke(
        call.cluster(),
        Revocations.Kind.SECRET,
        name,
        () -> workspaces.secrets().delete(call.cluster(), name));
    audit.record(call, "secret.delete", name);
  }

  private void forgetHostKey(Call call) {
    String node = call.parameter("node");
    revocations.revoke(
        call.cluster(),
        Revocations.Kind.HOST_KEY,
        node,
        () -> workspaces.stateFiles().forgetHostKey(call.cluster(), node));
    audit.record(call, "host-key.forget", node);
  }

  private Clusters clusters() {
    return workspaces.clusters();
  }
}
