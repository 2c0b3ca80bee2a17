package dev.mainstay.model.autopilot;

import dev.mainstay.model.Cidr;
import dev.mainstay.model.SecretSource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What autopilot may do. An empty part is off. */
public record AutopilotSpec(
    Optional<Addresses> addresses,
    Optional<Replace> replace,
    Optional<Maintenance> maintenance,
    Optional<Scale> scale,
    Alerts alerts,
    boolean runsOnMasters) {
  public static final AutopilotSpec OFF =
      new AutopilotSpec(
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Alerts.NONE,
          false);

  /**
   * Adding and removing the nodes of groups whose count is a range.
   *
   * @param downAfter how long a node must have been unneeded
   * @param keepsPaidHour empty if it follows from the provider
   */
  public record Scale(Duration downAfter, Optional<Boolean> keepsPaidHour) {
    public static final Scale DEFAULT = new Scale(Duration.ofMinutes(10), Optional.empty());
  }

  /** Where autopilot calls for help. Each secret is a URL. */
  public record Alerts(Optional<SecretSource> webhook, Optional<SecretSource> heartbeat) {
    public static final Alerts NONE = new Alerts(Optional.empty(), Optional.empty());

    public boolean isOff() {
      return equals(NONE);
    }
  }

  /** Following nodes to new addresses. Without ranges, only names are resolved again. */
  public record Addresses(List<Cidr> search) {
    public static final int LIMIT = 4096;

    public Addresses {
      search = List.copyOf(search);
    }

    /** Whether the ranges have more than {@link #LIMIT} addresses in total. */
    public boolean exceedLimit() {
      return search.stream()
              .distinct()
              .mapToDouble(range -> Math.pow(2, (range.isIpv6() ? 128 : 32) - range.prefix()))
              .sum()
          > LIMIT;
    }
  }

  /**
   * Replacing dead nodes with spares.
   *
   * @param perDay how many replacements of workers may start in any 24 hours
   * @param mastersPerDay the same for masters, so that workers cannot use up their budget
   */
  public record Replace(Duration after, int perDay, int mastersPerDay) {
    public static final Replace DEFAULT = new Replace(Duration.ofMinutes(15), 1, 1);

    /** How early planning starts, so that the plan is ready at the end of the waiting time. */
    public Duration lead() {
      return Duration.ofSeconds(Math.min(30, after.toSeconds() / 2));
    }
  }

  /**
   * Updates of the operating system, and patch releases of Kubernetes.
   *
   * @param minimumReleaseAge how long a patch release must have existed before it is installed
   * @param drainTimeout the limit of each stage of a drain
   */
  public record Maintenance(
      Window window,
      boolean osUpdates,
      boolean patchesKubernetes,
      Duration minimumReleaseAge,
      Duration drainTimeout) {
    public static final Duration DEFAULT_DRAIN_TIMEOUT = Duration.ofMinutes(5);
    public static final Duration DEFAULT_RELEASE_AGE = Duration.ofDays(7);
  }

  public boolean isOff() {
    return equals(OFF);
  }

  /** The same, but only {@code ranges} may be searched. */
  public AutopilotSpec searching(List<Cidr> ranges) {
    return new AutopilotSpec(
        addresses.map(_ -> new Addresses(ranges)),
        replace,
        maintenance,
        scale,
        alerts,
        runsOnMasters);
  }

  /** The ranges that may be searched. */
  public List<Cidr> ranges() {
    return addresses.map(Addresses::search).orElse(List.of());
  }
}
