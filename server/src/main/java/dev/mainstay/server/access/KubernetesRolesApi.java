package dev.mainstay.server.access;

import static dev.mainstay.server.http.Field.Type.TEXT;

import dev.mainstay.server.clusters.Clusters;
import dev.mainstay.server.clusters.FileSet;
import dev.mainstay.server.clusters.Revisions;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.runs.Run;
import dev.mainstay.server.runs.RunsApi;
import java.util.Optional;

/** Shows and changes the {@link KubernetesRoles} of a cluster. */
public record KubernetesRolesApi(Clusters clusters, Revisions revisions, RunsApi runs) {
  public void addTo(Routes routes) {
    routes
        .api(
            "GET",
            "/clusters/{cluster}/kubernetes-roles",
            Access.VIEWER,
            "Show the ClusterRoles of viewers and operators in the current revision.")
        .returns(
            KubernetesRoles.class,
            call -> KubernetesRoles.in(clusters.currentFiles(call.cluster())));
    routes
        .api(
            "POST",
            "/clusters/{cluster}/changes/kubernetes-roles",
            Access.ADMIN,
            "Set the ClusterRoles of viewers and operators, and plan the apply.")
        .optional("viewers", TEXT, "The ClusterRole of viewers and planners. The default is none.")
        .optional("operators", TEXT, "The ClusterRole of operators. The default is none.")
        .fields(Revisions.ORIGIN)
        .returns(Run.class, this::change, (_, run) -> Reply.redirect(run.path()));
  }

  private Run change(Call call) {
    FileSet files =
        new KubernetesRoles(clusterRole(call, "viewers"), clusterRole(call, "operators"))
            .writeTo(clusters.currentFiles(call.cluster()))
            .orElseThrow(() ->
                Rejected.invalid(
                    "the key `addons` in cluster.yaml cannot be changed automatically",
                    "On the Change page, write it as a mapping without anchors. Then try again."));
    return runs.requestApply(call, revisions.store(call, files, "Set the Kubernetes roles"));
  }

  private static Optional<String> clusterRole(Call call, String field) {
    Optional<String> name = call.input().optional(field);
    if (name.filter(text -> !text.matches("[a-z0-9][a-z0-9.:-]{0,199}")).isPresent()) {
      throw Rejected.invalid(
          field + " is not the name of a ClusterRole", "Use a name such as view or edit.");
    }
    return name;
  }
}
