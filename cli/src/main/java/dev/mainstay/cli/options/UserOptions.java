package dev.mainstay.cli.options;

import dev.mainstay.cluster.access.Credentials;
import dev.mainstay.cluster.access.SignUser;
import dev.mainstay.cluster.access.UserIdentity;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GoDuration;
import dev.mainstay.ssh.Shell;
import java.io.PrintStream;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Mutable (filled by picocli): the user that a kubeconfig authenticates as. */
public final class UserOptions {
  private static final Duration USUAL = Duration.ofHours(8);

  /** What the signer may take off a life, which begins some minutes before it is given. */
  private static final Duration BACKDATED = Duration.ofMinutes(6);

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description =
          "Issue a short-lived client certificate for this user instead of using the"
              + " administrator's certificate. The private key is generated on this machine and is"
              + " stored only in the kubeconfig.")
  @Nullable String user;

  @Option(
      names = "--group",
      paramLabel = "GROUP",
      description =
          "A group that the user belongs to. Can be repeated. The group kubeadm:cluster-admins has"
              + " full access. Without a group, the user has only the permissions that are bound to"
              + " the user name.")
  List<String> groups = List.of();

  @Option(
      names = "--for",
      paramLabel = "DURATION",
      description = "How long the certificate is valid: 10m to 365d (default: 8h).")
  @Nullable String validity;

  /**
   * Whom to sign for; empty where the administrator's credentials are wanted.
   *
   * @throws Failure.Usage if the options make no sense
   */
  public Optional<SignUser.Wish> wish() {
    if (user == null) {
      if (!groups.isEmpty() || validity != null) {
        throw Usage.requires(groups.isEmpty() ? "--for" : "--group", "--user");
      }
      return Optional.empty();
    }
    UserIdentity person = UserIdentity.of(user, groups);
    Duration wanted =
        validity == null
            ? USUAL
            : GoDuration.parse(validity)
                .orElseThrow(() ->
                    Usage.error(
                        "--for: \"" + validity + "\" is not a duration",
                        "Use a value such as 30m, 8h or 7d."));
    return Optional.of(new SignUser.Wish(person, wanted));
  }

  /** Tells the user when the certificate expires and which permissions it is missing. */
  public static void tell(
      PrintStream err, Credentials credentials, SignUser.Wish wish, Clock clock) {
    Instant end = credentials.clientCertificate().notAfter();
    String name = wish.person().user();
    boolean shorter =
        end.isBefore(
            clock.instant().plus(wish.validity()).minus(BACKDATED).truncatedTo(ChronoUnit.SECONDS));
    err.println(
        "The certificate of %s%s expires at %s.%s"
            .formatted(
                name,
                wish.person().groups().isEmpty()
                    ? ""
                    : " (" + String.join(", ", wish.person().groups()) + ")",
                end,
                shorter
                    ? " It is valid for less than the requested %s, because the cluster limits certificate validity."
                        .formatted(GoDuration.text(wish.validity()))
                    : ""));
    List<String> groups = wish.person().groups();
    if (!groups.contains(UserIdentity.CLUSTER_ADMINS)) {
      String who = groups.isEmpty() ? name : groups.getFirst();
      err.println(
          "    %s has only the permissions that are bound to that name. For example, to grant read access:\n    kubectl create clusterrolebinding %s --clusterrole=view --%s=%s"
              .formatted(
                  who,
                  Shell.word(who.replaceAll("[/%]", "-") + "-view"),
                  groups.isEmpty() ? "user" : "group",
                  Shell.word(who)));
    }
  }
}
