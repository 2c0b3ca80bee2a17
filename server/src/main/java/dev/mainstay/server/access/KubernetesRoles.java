package dev.mainstay.server.access;

import dev.mainstay.model.yaml.YamlEdits;
import dev.mainstay.server.clusters.FileSet;
import dev.mainstay.server.http.Role;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The ClusterRoles of the groups in users' kubeconfigs. Their bindings are an ordinary add-on in
 * the cluster's files, so plans, approvals and drift checks cover them.
 */
public record KubernetesRoles(Optional<String> viewers, Optional<String> operators) {
  /** The ClusterRoles for people that every cluster has. */
  public static final List<String> STANDARD = List.of("view", "edit", "admin", "cluster-admin");

  private static final String ADDON = "mainstay-access";
  private static final String FILE = ADDON + ".yaml";
  private static final List<String> PATH = List.of("addons", ADDON);

  public static KubernetesRoles in(FileSet files) {
    String manifests =
        YamlEdits.flow(files.clusterFile(), PATH)
            .map(_ -> files.files().getOrDefault(FILE, ""))
            .orElse("");
    return new KubernetesRoles(bound(manifests, Role.VIEWER), bound(manifests, Role.OPERATOR));
  }

  private static Optional<String> bound(String manifests, Role role) {
    String subject = "name: " + YamlEdits.quoted(KubeconfigApi.group(role));
    return Stream.of(manifests.split("(?m)^---$", -1))
        .filter(
            binding -> YamlEdits.flow(binding, List.of("subjects")).orElse("").contains(subject))
        .flatMap(binding -> YamlEdits.scalar(binding, List.of("roleRef", "name")).stream())
        .findFirst();
  }

  /** The ClusterRole of a user with {@code role}; empty if none is chosen. */
  public Optional<String> of(Role role) {
    return switch (role) {
      case VIEWER, PLANNER -> viewers;
      case OPERATOR -> operators;
      case ADMIN -> Optional.of("cluster-admin");
    };
  }

  /**
   * {@code files} with these roles; empty if the layout of the cluster file cannot be changed
   * safely.
   */
  Optional<FileSet> writeTo(FileSet files) {
    String text = files.clusterFile();
    String manifests =
        Stream.of(Role.VIEWER, Role.OPERATOR)
            .flatMap(
                role -> of(role).map(name -> binding(KubeconfigApi.group(role), name)).stream())
            .collect(Collectors.joining("---\n"));
    if (manifests.isEmpty()) {
      return YamlEdits.remove(text, PATH).map(files.without(FILE)::withClusterFile);
    }
    // Only add() creates a missing parent, and only put() writes a mapping.
    String withKey = YamlEdits.add(text, "addons", ADDON, FILE).orElse(text);
    return YamlEdits.put(withKey, PATH, "{manifests: " + FILE + ", namespace: kube-system}")
        .map(files.with(FILE, manifests)::withClusterFile);
  }

  /** The role of a binding is immutable, so another role needs a binding with another name. */
  private static String binding(String group, String clusterRole) {
    return """
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata:
      name: %s
    roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: %s}
    subjects:
      - {apiGroup: rbac.authorization.k8s.io, kind: Group, name: %s}
    """
        .formatted(
            (group + "-" + clusterRole).replace(':', '-'),
            YamlEdits.quoted(clusterRole),
            YamlEdits.quoted(group));
  }
}
