package dev.mainstay.server.access;

import static dev.mainstay.server.http.Field.Type.NUMBER;

import dev.mainstay.cluster.access.SignUser;
import dev.mainstay.cluster.access.UserIdentity;
import dev.mainstay.operations.KubeconfigOperation;
import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.clusters.Workspace;
import dev.mainstay.server.clusters.Workspaces;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.http.Role;
import dev.mainstay.server.http.Routes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Issues a kubeconfig whose user and group follow from the caller's name and role. */
public record KubeconfigApi(Workspaces workspaces, AuditLog audit) {
  private static final long MAX_HOURS = 12;

  /** The text of a kubeconfig. The server does not keep it. */
  public record UserKubeconfig(String kubeconfig, String user, String group, Instant expiresAt) {}

  public void addTo(Routes routes) {
    routes
        .api(
            "POST",
            "/clusters/{cluster}/kubeconfig",
            Access.VIEWER,
            "Issue a short-lived kubeconfig for the caller.")
        .optional(
            "hours", NUMBER, "How long it is valid: 1 to " + MAX_HOURS + ". The default is 1.")
        .returns(
            UserKubeconfig.class,
            this::issue,
            (call, issued) -> Reply.download(call.cluster() + ".kubeconfig", issued.kubeconfig()));
  }

  /** The Kubernetes group of a role. Only that of admins has permissions by default. */
  public static String group(Role role) {
    return switch (role) {
      case VIEWER, PLANNER -> "mainstay:viewers";
      case OPERATOR -> "mainstay:operators";
      case ADMIN -> UserIdentity.CLUSTER_ADMINS;
    };
  }

  private UserKubeconfig issue(Call call) throws InterruptedException {
    long hours = call.input().number("hours").orElse(1L);
    if (hours < 1 || hours > MAX_HOURS) {
      throw Rejected.invalid(
          "a kubeconfig is valid for 1 to " + MAX_HOURS + " hours",
          "Choose a number in that range.");
    }
    // The prefix keeps a user from taking the name of someone who has a binding in the cluster.
    String user = "mainstay:" + call.caller().name();
    String group = group(call.caller().roleIn(call.cluster()).orElseThrow());
    SignUser.Wish wish =
        new SignUser.Wish(UserIdentity.of(user, List.of(group)), Duration.ofHours(hours));
    try (Workspace workspace = workspaces.open(call.cluster())) {
      KubeconfigOperation.Issued issued =
          new KubeconfigOperation(workspace.cluster(), Optional.of(wish)).issue();
      Instant expiry = issued.credentials().clientCertificate().notAfter();
      audit.record(call, "kubeconfig.issue", "group " + group + ", valid until " + expiry);
      return new UserKubeconfig(issued.text(), user, group, expiry);
    }
  }
}
