package dev.mainstay.server.pages;

import dev.mainstay.server.access.KubernetesRoles;
import dev.mainstay.server.clusters.Clusters;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Routes;

/** The page with the user's kubeconfig and the Kubernetes roles. */
public record AccessPages(Templates templates, Clusters clusters) {
  public void addTo(Routes routes) {
    routes.page(
        "/clusters/{cluster}/access",
        Access.VIEWER,
        call ->
            templates.page(
                "access", call, KubernetesRoles.in(clusters.currentFiles(call.cluster()))));
  }
}
