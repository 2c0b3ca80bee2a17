package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;
import static dev.mainstay.model.file.Key.section;

import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.autopilot.AutopilotSpec;
import dev.mainstay.model.autopilot.AutopilotSpec.Addresses;
import dev.mainstay.model.autopilot.AutopilotSpec.Maintenance;
import dev.mainstay.model.autopilot.AutopilotSpec.Replace;
import dev.mainstay.model.autopilot.Window;
import dev.mainstay.model.yaml.YamlFile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Declares and reads the {@code autopilot} keys. */
public final class AutopilotKeys {
  private static final Duration SHORTEST = Duration.ofSeconds(30);
  private static final String WINDOW = "\"Sat 02:00-05:00 Europe/Berlin\"";

  private static final List<Key<Addresses>> ADDRESSES =
      List.of(
          key(
                  "search",
                  Type.listOf("list of CIDRs", Type.STRING),
                  "The ranges in which autopilot looks for the SSH host key of a missing node. They"
                      + " may have 4,096 addresses in total.")
              .defaultRule("None. Autopilot only resolves the node's name again.")
              .storedAs(addresses -> addresses.search().stream().map(Cidr::toString).toList()));

  private static final List<Key<Replace>> REPLACE =
      List.of(
          key(
                  "after",
                  Type.DURATION,
                  "How long a node must be dead, at least 30s. It must be longer than your slowest"
                      + " reboot.")
              .byDefault(GoDuration.text(Replace.DEFAULT.after()))
              .storedAs(replace -> GoDuration.text(replace.after())),
          key(
                  "perDay",
                  Type.integer(1, 100),
                  "How many replacements of workers may start in any 24 hours.")
              .byDefault(Replace.DEFAULT.perDay())
              .storedAs(Replace::perDay),
          key(
                  "mastersPerDay",
                  Type.integer(1, 100),
                  "How many replacements of masters may start in any 24 hours. Two dead masters of"
                      + " five can only be replaced together, which needs one free place.")
              .defaultRule("The value of `perDay`.")
              .example("autopilot:\n  replace: {perDay: 5, mastersPerDay: 1}")
              .storedAs(replace ->
                  Optional.of(replace.mastersPerDay()).filter(limit -> limit != replace.perDay())));

  private static final List<Key<Maintenance>> MAINTENANCE =
      List.of(
          key(
                  "window",
                  Type.STRING,
                  "When maintenance may start on a node, as `DAYS HH:MM-HH:MM ZONE`. DAYS is a list"
                      + " such as `Mon-Wed,Sat`. Omit it for every day. A window may extend past"
                      + " midnight.")
              .required()
              .storedAs(maintenance -> maintenance.window().toString()),
          key(
                  "osUpdates",
                  Type.BOOLEAN,
                  "Whether to install operating system updates, and to reboot if they require it.")
              .byDefault(false)
              .storedAs(Maintenance::osUpdates),
          key(
                  "kubernetes",
                  Type.choice(List.of("none", "patch")),
                  "With `patch`, autopilot upgrades to the newest patch release of the cluster's"
                      + " minor version.")
              .byDefault("none")
              .storedAs(maintenance -> maintenance.patchesKubernetes() ? "patch" : "none"),
          key(
                  "minimumReleaseAge",
                  Type.DURATION,
                  "How old a patch release must be before autopilot installs it. Without access to"
                      + " upstream, the age of its bundle in the cache counts. `0s` turns the wait"
                      + " off.")
              .byDefault(GoDuration.text(Maintenance.DEFAULT_RELEASE_AGE))
              .example(
                  "autopilot:\n  maintenance: {window: "
                      + WINDOW
                      + ", kubernetes: patch, minimumReleaseAge: 14d}")
              .storedAs(maintenance -> GoDuration.text(maintenance.minimumReleaseAge())),
          key(
                  "drainTimeout",
                  Type.DURATION,
                  "How long autopilot waits for pods to leave a node, and for their replacements to"
                      + " become ready. It corresponds to `apply --drain-timeout`, and must be at"
                      + " least 30s.")
              .byDefault(GoDuration.text(Maintenance.DEFAULT_DRAIN_TIMEOUT))
              .example(
                  "autopilot:\n  maintenance: {window: "
                      + WINDOW
                      + ", osUpdates: true, drainTimeout: 15m}")
              .storedAs(maintenance -> GoDuration.text(maintenance.drainTimeout())));

  private static final List<Key<AutopilotSpec.Scale>> SCALE =
      List.of(
          key(
                  "downAfter",
                  Type.DURATION,
                  "How long a node must be unneeded before autopilot removes it, at least 30s.")
              .byDefault(GoDuration.text(AutopilotSpec.Scale.DEFAULT.downAfter()))
              .storedAs(scale -> GoDuration.text(scale.downAfter())),
          key(
                  "keepPaidHour",
                  Type.BOOLEAN,
                  "Whether an unneeded server stays until the end of the hour that it has begun."
                      + " Set it if your provider bills each begun hour.")
              .defaultRule("`true` at Hetzner, and `false` elsewhere.")
              .example("autopilot:\n  scale: {keepPaidHour: true}")
              .storedAs(AutopilotSpec.Scale::keepsPaidHour));

  private static final List<Key<AutopilotSpec.Alerts>> ALERTS =
      List.of(
          key(
                  "webhook",
                  DeliveryKeys.SECRET,
                  "The URL to which autopilot posts each new problem and its end. Specify it"
                      + " directly, or use `{env: NAME}` or `{file: PATH}`.")
              .storedAs(alerts -> alerts.webhook().map(url -> StoredFiles.secret("webhook", url))),
          key(
                  "heartbeat",
                  DeliveryKeys.SECRET,
                  "The URL that autopilot requests every minute while the cluster is healthy."
                      + " Specify it like `webhook`.")
              .storedAs(
                  alerts -> alerts.heartbeat().map(url -> StoredFiles.secret("heartbeat", url))));

  private static final List<Key<AutopilotSpec>> KEYS =
      List.of(
          section(
                  "addresses",
                  "Follow nodes to their new addresses. Write `{}` to use only their DNS names.")
              .containing(AutopilotSpec::addresses, ADDRESSES),
          section("replace", "Replace a dead node with one of the [`spares`](#spares).")
              .example("autopilot:\n  replace: {after: 30m, perDay: 2}")
              .containing(AutopilotSpec::replace, REPLACE),
          section("maintenance", "Install updates in a maintenance window, one node at a time.")
              .example(
                  "autopilot:\n  maintenance: {window: "
                      + WINDOW
                      + ", osUpdates: true, kubernetes: patch}")
              .containing(AutopilotSpec::maintenance, MAINTENANCE),
          section(
                  "scale",
                  "[Scale](../tasks/scaling.md) the groups of workers whose count is a range. Write"
                      + " `{}` for the defaults.")
              .example("autopilot:\n  scale: {downAfter: 30m}")
              .containing(AutopilotSpec::scale, SCALE),
          key(
                  "runOn",
                  Type.choice(List.of("masters")),
                  "Lets `mainstay apply` [install autopilot on the"
                      + " masters](../tasks/autopilot-on-masters.md). Every administrator of the"
                      + " cluster can then read the secrets that the cluster file refers to.")
              .defaultRule("You run `mainstay autopilot` or the console yourself.")
              .example("autopilot:\n  runOn: masters")
              .storedAs(autopilot -> Optional.of("masters").filter(_ -> autopilot.runsOnMasters())),
          section("alerts", "[Call for help](../tasks/alerts.md) when the cluster has a problem.")
              .example(
                  "autopilot:\n"
                      + "  alerts: {webhook: {env: ALERT_URL}, heartbeat: {env: HEARTBEAT_URL}}")
              .containing(
                  autopilot -> Optional.of(autopilot.alerts()).filter(alerts -> !alerts.isOff()),
                  ALERTS));

  public static final FeatureKey<AutopilotSpec> AUTOPILOT =
      key(
              "autopilot",
              Type.mapping(KEYS),
              "What [`mainstay autopilot`](../tasks/autopilot.md) may do. A part that you omit is"
                  + " off.")
          .example("autopilot:\n  addresses: {search: [192.0.2.0/24]}")
          .onChange(
              "Autopilot uses the new value after `mainstay apply`. An instance takes `alerts` from"
                  + " its own cluster file immediately.")
          .readWithFiles(
              AutopilotSpec.OFF, AutopilotKeys::read, autopilot -> Key.write(KEYS, autopilot));

  private AutopilotKeys() {}

  private static Optional<AutopilotSpec> read(Section top, Fields fields) {
    Section parts = top.section("autopilot");
    Section alerts = parts.section("alerts");
    return Optional.of(
        new AutopilotSpec(
            parts.get("addresses").map(_ -> addresses(parts.section("addresses"))),
            parts.get("replace").map(_ -> replace(parts.section("replace"))),
            parts
                .get("maintenance")
                .flatMap(mapping -> maintenance(mapping, parts.section("maintenance"))),
            parts.get("scale").map(_ -> scale(parts.section("scale"))),
            new AutopilotSpec.Alerts(
                alerts.get("webhook").flatMap(fields::secret),
                alerts.get("heartbeat").flatMap(fields::secret)),
            parts.text("runOn").isPresent()));
  }

  private static AutopilotSpec.Scale scale(Section keys) {
    return new AutopilotSpec.Scale(
        waitingTime(keys, "downAfter", "a short drop in your load")
            .orElse(AutopilotSpec.Scale.DEFAULT.downAfter()),
        keys.bool("keepPaidHour"));
  }

  private static Addresses addresses(Section keys) {
    List<Cidr> ranges = new ArrayList<>();
    for (String text : keys.texts("search")) {
      Cidr.parse(text)
          .ifPresentOrElse(
              ranges::add,
              () ->
                  keys.error(
                      ClusterFileError.INVALID_VALUE,
                      "search",
                      "\"" + text + "\" is not a network in CIDR notation",
                      "Use a range such as "
                          + Cidr.around(text).map(Cidr::toString).orElse("192.0.2.0/24")
                          + "."));
    }
    Addresses addresses = new Addresses(ranges);
    if (addresses.exceedLimit()) {
      keys.error(
          ClusterFileError.INVALID_VALUE,
          "search",
          "has more than 4,096 addresses",
          "List only the ranges from which the nodes get their addresses.");
    }
    return addresses;
  }

  /** Empty if the key is missing or invalid. */
  private static Optional<Duration> waitingTime(Section keys, String key, String longerThan) {
    return keys.duration(
        key,
        time -> time.compareTo(SHORTEST) >= 0,
        text -> "must be from 30s to 100 years, not " + text,
        "Choose a time that is longer than " + longerThan + ", such as 15m.");
  }

  private static Replace replace(Section keys) {
    Optional<Duration> after = waitingTime(keys, "after", "a reboot");
    int perDay = keys.number("perDay").orElse(Replace.DEFAULT.perDay());
    return new Replace(
        after.orElse(Replace.DEFAULT.after()), perDay, keys.number("mastersPerDay").orElse(perDay));
  }

  private static Optional<Maintenance> maintenance(YamlFile.Value mapping, Section keys) {
    Optional<String> text =
        keys.required(mapping, "window", WINDOW).flatMap(_ -> keys.text("window"));
    Optional<Window> window = text.flatMap(Window::parse);
    if (text.isPresent() && window.isEmpty()) {
      keys.error(
          ClusterFileError.INVALID_VALUE,
          "window",
          "\"" + text.get() + "\" is not a maintenance window",
          "Write the days, two different times and an IANA time zone, as in " + WINDOW + ".");
    }
    boolean osUpdates = keys.bool("osUpdates").orElse(false);
    boolean patches = keys.text("kubernetes").filter("patch"::equals).isPresent();
    Duration age = minimumReleaseAge(keys);
    Duration drain =
        waitingTime(keys, "drainTimeout", "the start of your slowest pod")
            .orElse(Maintenance.DEFAULT_DRAIN_TIMEOUT);
    return window.map(valid -> new Maintenance(valid, osUpdates, patches, age, drain));
  }

  private static Duration minimumReleaseAge(Section keys) {
    return keys.duration(
            "minimumReleaseAge",
            _ -> true,
            GoDuration::whyInvalid,
            "Write a time such as 7d, or 0s to install each release immediately.")
        .orElse(Maintenance.DEFAULT_RELEASE_AGE);
  }
}
