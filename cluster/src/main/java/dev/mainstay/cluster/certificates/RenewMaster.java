package dev.mainstay.cluster.certificates;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.certificates.CertificateAction.RenewCertificates.Afterwards;
import dev.mainstay.cluster.certificates.CertificateAction.RenewCertificates.Share;
import dev.mainstay.cluster.certificates.KubeadmCertificate.Authority;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.Stdin;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Renews the certificates of one master.
 *
 * <pre>
 * 1. Wait until the other masters in the plan are healthy: all of them, unless quorum is lost.
 * 2. On the host, back up the old files, renew them with kubeadm, and restart the controller
 *    manager and the scheduler. Wait until the ports present the new certificates and etcd and
 *    the API respond.
 * 3. Verify that names, subject, issuer and usages are unchanged, that the key is new, and that
 *    the CAs are untouched.
 * </pre>
 */
final class RenewMaster {
  private static final int WINDOW = 64;
  private static final int TRIES = 120;
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration SHORT = Duration.ofSeconds(30);
  private static final Duration RENEWING = Duration.ofMinutes(12);
  private static final String BEFORE = "before ";

  private final ClusterSpec spec;
  private final RemoteScripts remote;
  private final Clock clock;

  RenewMaster(ClusterSpec spec, RemoteScripts remote, Clock clock) {
    this.spec = spec;
    this.remote = remote;
    this.clock = clock;
  }

  boolean renew(CertificateAction.RenewCertificates action, Progress progress)
      throws InterruptedException {
    NodeSpec master = action.node();
    awaitOthers(action, progress);
    progress.at("running kubeadm certs renew");
    String printed =
        remote.feed(
            master,
            "renewing certificates",
            "certificates/renew-certificates",
            Secret.of(KubeadmConfig.ofCluster(spec, master)),
            arguments(action),
            RENEWING);
    Map<Boolean, List<String>> lines =
        printed.lines().collect(Collectors.partitioningBy(line -> line.startsWith(BEFORE)));
    HostCertificates before =
        HostCertificates.parse(
            lines.getOrDefault(true, List.of()).stream()
                .map(line -> line.substring(BEFORE.length()))
                .collect(Collectors.joining("\n")));
    HostCertificates after =
        HostCertificates.parse(String.join("\n", lines.getOrDefault(false, List.of())));
    List<String> wrong =
        wrong(
            action.names(),
            before,
            after,
            clock.instant(),
            name -> action.forMoreNames() && isForeign(name));
    if (!wrong.isEmpty()) {
      throw new Failure.Failed(
          CertificateError.RENEWAL_VERIFICATION_FAILED,
          master.name()
              + ": the renewed certificates failed verification:\n"
              + String.join("\n", wrong),
          "The previous files are in /var/lib/mainstay/backup on the host. The run stopped and did"
              + " not continue with the next master.");
    }
    return true;
  }

  private static List<String> arguments(CertificateAction.RenewCertificates action) {
    List<String> arguments = new ArrayList<>();
    arguments.add(action.afterwards() == Afterwards.SERVES ? "serve" : "alone");
    if (action.share() == Share.ALL) {
      arguments.add("all");
    } else {
      action.names().stream()
          .filter(name -> !(action.forMoreNames() && name == KubeadmCertificate.APISERVER))
          .forEach(name -> arguments.add(name.word()));
    }
    if (action.forMoreNames()) {
      arguments.add("apiserver-for-more-names");
    }
    return arguments;
  }

  private void awaitOthers(CertificateAction.RenewCertificates action, Progress progress)
      throws InterruptedException {
    List<String> silent = List.of();
    for (int tries = 0; tries < TRIES; tries++) {
      silent =
          FanOut.map(action.gate(), WINDOW, this::silence).stream()
              .flatMap(Optional::stream)
              .toList();
      if (silent.isEmpty()) {
        return;
      }
      progress.at("waiting for " + String.join(", ", silent));
      Thread.sleep(PAUSE);
    }
    throw new Failure.Refused(
        CertificateError.RENEWAL_QUORUM_AT_RISK,
        "the certificates of "
            + action.node().name()
            + " were not renewed, because other masters are unhealthy and etcd could lose its"
            + " quorum\n"
            + String.join("\n", silent),
        Message.of(
            "Run %s and repair these masters, then run the same command again.",
            mainstay("status")));
  }

  private Optional<String> silence(NodeSpec other) {
    try {
      Output output =
          remote.tryRun(other, "certificates/master-serves", List.of(), Stdin.EMPTY, SHORT);
      return output.isSuccess()
          ? Optional.empty()
          : Optional.of(other.name() + ": " + output.tail(1));
    } catch (Failure.Locked lost) {
      throw lost;
    } catch (Failure unreachable) {
      return Optional.of(String.valueOf(unreachable.getMessage()));
    } catch (InterruptedException interrupted) {
      throw new java.util.concurrent.CancellationException();
    }
  }

  /** Whether {@code name} is neither the cluster's own nor one that the file has. */
  private boolean isForeign(String name) {
    return !name.equals("localhost")
        && !name.startsWith("kubernetes")
        && !name.endsWith("." + spec.domain())
        && !spec.certificates().certSANs().contains(name);
  }

  /**
   * What of {@code after} is not as it should be: a pure function.
   *
   * @param mayGo names that the apiserver's certificate need not have any more
   */
  static List<String> wrong(
      List<KubeadmCertificate> names,
      HostCertificates before,
      HostCertificates after,
      Instant now,
      Predicate<String> mayGo) {
    List<String> wrong = new ArrayList<>();
    for (Authority authority : Authority.values()) {
      if (!before.of(authority).equals(after.of(authority))) {
        wrong.add(authority.certificate() + " has changed");
      }
    }
    for (KubeadmCertificate name : names) {
      Optional<Certificate> was = before.of(name);
      Optional<Certificate> is = after.of(name);
      if (was.isEmpty()) {
        continue;
      }
      if (is.isEmpty()) {
        wrong.add(name.file() + " is missing");
      } else if (is.get().sha256().equals(was.get().sha256())) {
        wrong.add(name.file() + " was not renewed");
      } else if (!is.get()
          .isLike(was.get(), its -> name == KubeadmCertificate.APISERVER && mayGo.test(its))) {
        wrong.add(
            name.file()
                + " has a different identity after the renewal: it now has the subject %s, the names %s and the issuer %s; before, it had the subject %s, the names %s and the issuer %s"
                    .formatted(
                        is.get().subject(),
                        is.get().names(),
                        is.get().issuer(),
                        was.get().subject(),
                        was.get().names(),
                        was.get().issuer()));
      } else if (is.get().hasEnded(now)) {
        wrong.add(name.file() + " has already expired; check the host's clock");
      }
    }
    after.outdated().stream()
        .sorted()
        .forEach(component -> wrong.add(component + " is still using an older certificate"));
    for (int port : List.of(6443, 2379, 2380)) {
      after
          .fileOf(port)
          .filter(file -> after.looked() && !after.serves(port, file))
          .ifPresent(file -> wrong.add("port " + port + " does not present " + file));
    }
    return wrong;
  }
}
