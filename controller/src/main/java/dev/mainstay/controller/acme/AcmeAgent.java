package dev.mainstay.controller.acme;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.mainstay.controller.api.ApiException;
import dev.mainstay.controller.http.NodeClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Mutable: one run of the agent on a master.
 *
 * <pre>
 * 1. Stop if another master is at work.
 * 2. Look up each domain, and read its certificate.
 * 3. If some are due, claim the work, and route the challenges to this master.
 * 4. For each of those, test the route, and order a certificate if {@link Attempts} allows it.
 * </pre>
 */
public final class AcmeAgent {
  private static final URI API_SERVER = URI.create("https://127.0.0.1:6443");
  private static final int CHALLENGE_PORT = 7480;
  private static final long CLAIM = Lego.TIMEOUT.plusMinutes(1).toSeconds();

  private final AcmeStore store;
  private final AcmeSettings settings;
  private final Lego lego;
  private AcmeState state;
  private boolean routesChallenges;

  private AcmeAgent(AcmeStore store, Lego lego) {
    this.store = store;
    this.settings = lego.settings();
    this.lego = lego;
    this.state = store.state();
  }

  /**
   * The arguments are the DNS name of this master, and a private directory. Standard input has the
   * credentials for the API.
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    String credentials = new String(System.in.readAllBytes(), UTF_8);
    AcmeStore store = new AcmeStore(new NodeClient(API_SERVER, () -> credentials));
    InetSocketAddress listener =
        new InetSocketAddress(InetAddress.getByName(arguments[0]), CHALLENGE_PORT);
    try {
      Optional<AcmeSettings> settings = store.settings();
      if (settings.isPresent()) {
        new AcmeAgent(store, new Lego(Path.of(arguments[1]), settings.get(), listener)).run();
      }
    } catch (ApiException failed) {
      // The status reports it if no master succeeds. A conflict means that another one was faster.
      if (failed.status() != ApiException.CONFLICT) {
        System.out.println("The certificates were not checked: " + failed.getMessage());
      }
    }
  }

  private void run() throws IOException, InterruptedException {
    // A claim that ends much later comes from a master with a wrong clock.
    if (state.busyUntil() > now() && state.busyUntil() < now() + 2 * CLAIM) {
      return;
    }
    boolean wasInterrupted = state.busyUntil() != 0;
    Map<String, DomainState> domains = new HashMap<>();
    List<String> due = new ArrayList<>();
    Map<String, Lookup> lookups = Lookup.all(settings.domains(), AuthoritativeDns.ofHost());
    for (String domain : settings.domains()) {
      Optional<StoredCertificate> stored = store.certificate(domain);
      boolean isDue = stored.map(one -> one.isDue(settings.server(), now())).orElse(true);
      Attempts attempts =
          Optional.ofNullable(state.domains().get(domain))
              .filter(_ -> isDue && state.account().equals(settings.account()))
              .map(DomainState::attempts)
              .orElse(Attempts.NONE);
      Lookup lookup = requireNonNull(lookups.get(domain));
      domains.put(
          domain,
          new DomainState(
              lookup.addresses(),
              lookup.error(),
              stored.map(one -> one.certificate().notAfter()).orElse(0L),
              !isDue && !stored.orElseThrow().server().equals(settings.server()),
              attempts));
      if (isDue && attempts.mayTest(now())) {
        due.add(domain);
      }
    }
    write(
        new AcmeState(
            settings.account(),
            due.isEmpty() && !wasInterrupted ? 0 : now() + CLAIM,
            now(),
            domains));
    if (state.busyUntil() == 0) {
      return;
    }
    // A domain that has failed before must not delay the others.
    due.sort(Comparator.comparingLong(domain -> domain(domain).attempts().next()));
    for (String domain : due) {
      try {
        renew(domain);
      } catch (IOException | ApiException failed) {
        record(
            domain,
            domain(domain).attempts().failed("a master has failed: " + failed.getMessage()));
      }
    }
    store.stopChallenges();
    write(state.busyUntil(0));
  }

  private void renew(String name) throws IOException, InterruptedException {
    if (!routesChallenges) {
      store.routeChallenges(lego.listener());
      routesChallenges = true;
    }
    DomainState domain = domain(name);
    Optional<String> unrouted =
        domain.addresses().isEmpty()
            ? Optional.of("the name does not resolve")
            : new RouteCheck(lego.listener()).failure(name, domain.addresses());
    if (!domain.attempts().mayOrder(now(), unrouted.isEmpty())) {
      record(name, domain.attempts().notRouted(now(), unrouted.orElse("")));
      return;
    }
    store.checkCertificateIsWritable(name);
    Attempts ordering = domain.attempts().ordering(now(), unrouted.isEmpty());
    record(name, ordering);
    Optional<String> error = order(name);
    if (error.isPresent()) {
      System.out.println("The order of a certificate for " + name + " has failed: " + error.get());
      record(name, ordering.failed(error.get()));
      return;
    }
    byte[] chain = Files.readAllBytes(lego.chain(name));
    IssuedCertificate issued = IssuedCertificate.of(chain).orElseThrow();
    store.writeCertificate(name, settings.server(), chain, Files.readAllBytes(lego.key(name)));
    System.out.println(
        "The new certificate for "
            + name
            + " expires at "
            + Instant.ofEpochSecond(issued.notAfter())
            + ".");
    Attempts after =
        issued.isDue(now())
            ? ordering.failed(
                "the new certificate is already due, so the clock of a master may be wrong")
            : Attempts.NONE;
    write(
        state.with(
            name,
            one ->
                new DomainState(
                    one.addresses(), one.lookupError(), issued.notAfter(), false, after)));
  }

  private Optional<String> order(String name) throws IOException, InterruptedException {
    Optional<byte[]> account = store.accountKey();
    if (account.isPresent()) {
      Files.createDirectories(lego.accountKey().resolveSibling(""));
      Files.write(lego.accountKey(), account.get());
    }
    Optional<String> error = lego.order(name);
    if (account.isEmpty() && Files.exists(lego.accountKey())) {
      store.writeAccountKey(Files.readAllBytes(lego.accountKey()));
    }
    return error;
  }

  /** This also extends the claim. */
  private void record(String name, Attempts attempts) {
    write(state.with(name, domain -> domain.with(attempts)).busyUntil(now() + CLAIM));
  }

  private void write(AcmeState next) {
    store.write(next);
    state = next;
  }

  private DomainState domain(String name) {
    return requireNonNull(state.domains().get(name));
  }

  private static long now() {
    return Instant.now().getEpochSecond();
  }
}
