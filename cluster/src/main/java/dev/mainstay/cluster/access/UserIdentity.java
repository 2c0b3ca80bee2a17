package dev.mainstay.cluster.access;

import dev.mainstay.model.Failure;
import java.util.LinkedHashSet;
import java.util.List;

/**
 * The subject of a client certificate. The common name is the user, and the organizations are the
 * groups
 * (https://kubernetes.io/docs/reference/access-authn-authz/authentication/#x509-client-certificates).
 *
 * @param groups in the order given, each once; may be empty
 */
public record UserIdentity(String user, List<String> groups) {
  /** The group that kubeadm binds to cluster-admin, and whose binding can be taken away again. */
  public static final String CLUSTER_ADMINS = "kubeadm:cluster-admins";

  /** What an X.509 name holds in one part (RFC 5280, ub-common-name). */
  private static final int LONGEST = 64;

  private static final String COMPONENTS = "system:";
  private static final String MASTERS = "system:masters";

  public UserIdentity {
    groups = List.copyOf(new LinkedHashSet<>(groups));
  }

  /**
   * The person that a command line names.
   *
   * @throws Failure.Usage if Kubernetes would not sign for such a name or group, or should not
   */
  public static UserIdentity of(String user, List<String> groups) {
    check("--user", user);
    if (user.startsWith(COMPONENTS)) {
      throw new Failure.Usage(
          AccessError.IDENTITY_RESERVED,
          "--user \"%s\": names that start with \"%s\" are reserved for Kubernetes components"
              .formatted(user, COMPONENTS),
          "Use the person's own name, and grant permissions with `--group` or a role binding.");
    }
    for (String group : groups) {
      check("--group", group);
      if (group.equals(MASTERS)) {
        throw new Failure.Usage(
            AccessError.IDENTITY_RESERVED,
            "--group %s: Kubernetes refuses to sign certificates for this group, because its permissions cannot be revoked"
                .formatted(MASTERS),
            "Use `--group %s` instead. It also grants cluster-admin, through a binding that can be removed."
                .formatted(CLUSTER_ADMINS));
      }
    }
    return new UserIdentity(user, groups);
  }

  private static void check(String option, String name) {
    String wrong =
        name.isBlank()
            ? "is empty"
            : !name.equals(name.strip()) || name.chars().anyMatch(Character::isISOControl)
                ? "starts or ends with whitespace, or contains a control character"
                : name.length() > LONGEST
                    ? "is longer than the %d characters that a certificate allows"
                        .formatted(LONGEST)
                    : "";
    if (!wrong.isEmpty()) {
      throw new Failure.Usage(
          AccessError.IDENTITY_INVALID,
          "%s \"%s\" %s".formatted(option, name, wrong),
          "Pass a plain name, for example `%s %s`."
              .formatted(option, option.equals("--group") ? "developers" : "alice"));
    }
  }
}
