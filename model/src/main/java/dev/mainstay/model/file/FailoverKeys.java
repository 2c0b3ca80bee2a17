package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;
import static dev.mainstay.model.file.Key.section;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.failover.FailoverSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Declares and reads the {@code failover} keys. */
public final class FailoverKeys {
  /** A kubelet renews its lease every 10 seconds. A node must miss two renewals. */
  private static final Duration SHORTEST = Duration.ofSeconds(20);

  /** Kubernetes itself evicts pods after this time. */
  private static final Duration LONGEST = Duration.ofMinutes(5);

  private static final Type VARIABLE = Type.matching("variable name", "^[A-Za-z_][A-Za-z0-9_]*$");

  private static final List<Key<FailoverSpec.Fence>> FENCE =
      List.of(
          key(
                  "script",
                  Type.PATH,
                  "The script. Its argument is the node's name. It must exit with 0 only if the"
                      + " machine is off.")
              .required()
              .storedAs(FailoverKeys::storedScript),
          key(
                  "env",
                  Type.mapOf("mapping of variable names to secrets", VARIABLE, DeliveryKeys.SECRET),
                  "The script's environment variables. Specify each value directly, or use `{env:"
                      + " NAME}` or `{file: PATH}`. Only root on the masters can read them.")
              .storedAs(FailoverKeys::storedVariables),
          key(
                  "maxNodes",
                  Type.integer(1, 100),
                  "How many nodes the script may power off. A node counts until it returns, or"
                      + " until you run `mainstay fence --acknowledge NODE`.")
              .byDefault(FailoverSpec.Fence.DEFAULT_MAX_NODES)
              .example("failover:\n  fence: {script: fence.sh, maxNodes: 3}")
              .storedAs(FailoverSpec.Fence::maxNodes));

  private static final List<Key<FailoverSpec>> KEYS =
      List.of(
          key(
                  "fast",
                  Type.BOOLEAN,
                  "Whether pods fail over to a healthy API server, and the masters remove a dead"
                      + " node from all Services within seconds. The other keys take effect only"
                      + " with `true`.")
              .defaultRule(
                  "`true` for new clusters, and `false` for clusters that were adopted or created"
                      + " without this feature.")
              .example("failover: {fast: true}")
              .storedAs(FailoverSpec::fast),
          key(
                  "evictAfter",
                  Type.DURATION,
                  "How long a node must be unreachable before the masters evict its stateless pods"
                      + " and consider fencing it, from 20s to 5m. Pods with a longer toleration of"
                      + " their own are not evicted early.")
              .byDefault(GoDuration.text(FailoverSpec.DEFAULT.evictAfter()))
              .example("failover: {evictAfter: 45s}")
              .storedAs(failover -> GoDuration.text(failover.evictAfter())),
          section(
                  "fence",
                  "A script that [powers a dead node off](../tasks/fencing.md), so that its"
                      + " stateful pods can move.")
              .example(
                  "failover:\n"
                      + "  fence: {script: fence.sh, env: {BMC_PASSWORD: {env: BMC_PASSWORD}}}")
              .containing(FailoverSpec::fence, FENCE),
          key(
                  "deadAfter",
                  Type.DURATION,
                  "How long a node must send no packet before the masters declare it dead, from 1s"
                      + " to 40s. Increase it for [virtual machines that"
                      + " pause](../tasks/failover.md#virtual-machines-that-pause).")
              .defaultRule("0.8s, and more in clusters with over 100 nodes.")
              .example("failover: {deadAfter: 35s, evictAfter: 1m}")
              .storedAs(failover -> failover.deadAfter().map(GoDuration::text)));

  public static final FeatureKey<FailoverSpec> FAILOVER =
      key(
              "failover",
              Type.mapping(KEYS),
              "What the cluster does [when a node fails](../tasks/failover.md).")
          .example("failover: {fast: true, evictAfter: 45s}")
          .onChange(
              "Mainstay updates the failover services. A change of `fast` also reloads the local"
                  + " proxies. Your pods keep running. The speakers of the built-in load balancer"
                  + " restart.")
          .readWithFiles(
              FailoverSpec.DEFAULT, FailoverKeys::read, failover -> Key.write(KEYS, failover));

  private FailoverKeys() {}

  static String storedScript(FailoverSpec.Fence fence) {
    return StoredFiles.name("fence", fence.script());
  }

  private static Map<String, Object> storedVariables(FailoverSpec.Fence fence) {
    Map<String, Object> stored = new TreeMap<>();
    fence
        .env()
        .forEach((name, source) -> stored.put(name, StoredFiles.secret("fence/" + name, source)));
    return stored;
  }

  private static Optional<FailoverSpec> read(Section top, Fields fields) {
    Section failover = top.section("failover");
    return Optional.of(
        new FailoverSpec(
            failover.bool("fast"),
            duration(
                failover,
                "deadAfter",
                Duration.ofSeconds(1),
                Duration.ofSeconds(40),
                "Kubernetes itself notices an unreachable node after 50s."),
            duration(
                    failover,
                    "evictAfter",
                    SHORTEST,
                    LONGEST,
                    "A node needs 20s to prove that it is running, and Kubernetes itself evicts"
                        + " pods after 5m.")
                .orElse(FailoverSpec.DEFAULT.evictAfter()),
            fence(failover, fields)));
  }

  private static Optional<Duration> duration(
      Section failover, String key, Duration shortest, Duration longest, String why) {
    return failover.duration(
        key,
        time -> time.compareTo(shortest) >= 0 && time.compareTo(longest) <= 0,
        text ->
            "must be from %s to %s, not %s"
                .formatted(GoDuration.text(shortest), GoDuration.text(longest), text),
        why);
  }

  private static Optional<FailoverSpec.Fence> fence(Section failover, Fields fields) {
    Section fence = failover.section("fence");
    Map<String, SecretSource> env = new TreeMap<>();
    fence
        .named("env", (_, value) -> fields.secret(value))
        .forEach((name, source) -> {
          if (!VARIABLE.accepts(name)) {
            fence.error(
                ClusterFileError.INVALID_VALUE,
                "env",
                "\"" + name + "\" is not the name of an environment variable",
                "Use letters, digits and underscores, as in BMC_PASSWORD.");
          }
          source.ifPresent(secret -> env.put(name, secret));
        });
    return failover
        .get("fence")
        .flatMap(mapping -> fence.required(mapping, "script", "fence.sh"))
        .flatMap(script -> fields.file(script, " This key takes a script file, not a command."))
        .map(script ->
            new FailoverSpec.Fence(
                script,
                env,
                fence.number("maxNodes").orElse(FailoverSpec.Fence.DEFAULT_MAX_NODES)));
  }
}
