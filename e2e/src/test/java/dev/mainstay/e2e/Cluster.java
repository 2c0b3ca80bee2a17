package dev.mainstay.e2e;

import static dev.mainstay.model.SuggestedCommand.mainstay;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.e2e.Program.Running;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.playground.Captured;
import dev.mainstay.playground.Playground;
import dev.mainstay.playground.PlaygroundHome;
import dev.mainstay.playground.PlaygroundHost;
import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** A playground under test, with methods to run Mainstay against it and to inspect its hosts. */
final class Cluster {
  final Playground playground;
  final Program program;

  /** The master on which {@link #kubectl} runs. */
  String master = "m1";

  private final String name;

  Cluster(String name) {
    this(name, Map.of());
  }

  Cluster(String name, Map<String, String> environment) {
    this(name, new Program(environment));
  }

  Cluster(String name, Program program) {
    this.name = name;
    this.playground = Playground.of(PlaygroundHome.ofUser(System.getenv()), name);
    this.program = program;
  }

  /** Removes what an earlier run left, and this one. */
  void down() {
    playground.down(PlaygroundProgress.SILENT);
  }

  /** Starts a new playground whose servers come from a provider program, without creating them. */
  void upWithProvider(int masters, int workers) {
    down();
    String command =
        "playground up --provider --hosts-only --masters %d --workers %d"
            .formatted(masters, workers);
    Result up = new Program(Map.of()).run(with(command.split(" ", -1)));
    assertThat(up.exit()).as(up.toString()).isZero();
  }

  Result mainstay(String... arguments) {
    return program.run(with(arguments));
  }

  /** The same in the process of the tests: {@link Program#look}. */
  Result look(String... arguments) {
    return program.look(with(arguments));
  }

  /** The arguments, against this playground's cluster file. */
  String[] with(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add("--playground");
    all.add(name);
    return all.toArray(String[]::new);
  }

  /** Gives all hosts new addresses at the same moment, and updates the cluster file. */
  void moveAllHosts(UnaryOperator<String> newAddress) {
    Map<NodeName, Address> addresses = new HashMap<>();
    for (PlaygroundHost host : playground.hosts()) {
      addresses.put(host.name(), new Address(newAddress.apply(host.address().value())));
    }
    playground.move(addresses, true);
  }

  /** Puts another machine, which has the artifacts, into the place of a host that is no node. */
  void anotherMachine(String host) throws IOException {
    NodeName name = new NodeName(host);
    Role role =
        playground.hosts().stream()
            .filter(one -> one.name().equals(name))
            .map(PlaygroundHost::role)
            .findFirst()
            .orElseThrow();
    Path pins =
        ClusterHome.beside(playground.clusterFile(), new ClusterName(this.name)).knownHosts();
    playground.remove(name);
    Files.write(
        pins,
        Files.readAllLines(pins).stream().filter(line -> !line.startsWith(host + " ")).toList());
    playground.add(role, name, PreparedHost.OPTIONS);
  }

  /**
   * Sets a top-level key of the cluster file to a value on one line, or removes it if that is
   * empty.
   */
  void set(String key, String value) throws IOException {
    Path file = playground.clusterFile();
    String text = Files.readString(file).replaceAll("(?m)^" + key + ": .*\n", "");
    Files.writeString(file, value.isEmpty() ? text : text + key + ": " + value + "\n");
  }

  /** Runs a command that must succeed. */
  Result succeeds(String... arguments) {
    Result result = mainstay(arguments);
    assertThat(result.exit()).as(result.toString()).isZero();
    return result;
  }

  /** The interface of this machine that leads to the hosts. */
  String bridge() {
    return Program.local(
            "ip", "-o", "route", "get", playground.hosts().getFirst().address().value())
        .replaceFirst("(?s).* dev (\\S+) .*", "$1");
  }

  /** The address at which the hosts reach this machine. */
  String ownAddress() {
    return Program.local(
            "ip", "-o", "route", "get", playground.hosts().getFirst().address().value())
        .replaceFirst("(?s).* src (\\S+) .*", "$1");
  }

  /** What a script prints on a host; it must succeed. */
  String on(String host, String script) {
    Captured captured = tryOn(host, script);
    assertThat(captured.exit())
        .as("%s: %s%n%s%s", host, script, captured.stdout(), captured.stderr())
        .isZero();
    return captured.stdout();
  }

  Captured tryOn(String host, String script) {
    return playground.capture(
        new NodeName(host),
        List.of(
            "bash",
            "-c",
            "export"
                + " PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/lib/mainstay/tools/bin"
                + " KUBECACHEDIR=/run/kube-cache\n"
                + script));
  }

  /** Copies a file of this machine to a host. */
  void copy(Path file, String host, String target) {
    Program.local(
        "scp",
        "-qO",
        "-i" + playground.keyFile(),
        "-oStrictHostKeyChecking=no",
        "-oUserKnownHostsFile=/dev/null",
        file.toString(),
        "root@[%s]:%s".formatted(playground.host(new NodeName(host)).address(), target));
  }

  /** What kubectl prints on a master, with the administrator's kubeconfig. */
  String kubectl(String arguments) {
    return kubectlOn(master, arguments);
  }

  /**
   * Runs Deployment {@code name}, of which one pod has to be there at any time.
   *
   * @param where a line of its pods' spec; may be empty
   */
  void serve(String name, int replicas, String where) {
    on(
        "m2",
        """
        image=$(crictl images -o json | grep -o 'registry.k8s.io/pause:[0-9.]*' | head -n 1)
        export KUBECONFIG=/etc/kubernetes/admin.conf
        kubectl apply -f - <<EOF
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: NAME, namespace: default}
        spec:
          replicas: REPLICAS
          selector: {matchLabels: {app: NAME}}
          template:
            metadata: {labels: {app: NAME}}
            spec:
              WHERE
              containers:
              - {name: pause, image: $image, imagePullPolicy: Never}
        ---
        apiVersion: policy/v1
        kind: PodDisruptionBudget
        metadata: {name: NAME, namespace: default}
        spec: {minAvailable: 1, selector: {matchLabels: {app: NAME}}}
        EOF
        kubectl wait --for=condition=Available deployment/NAME --timeout 60s
        """
            .replace("NAME", name)
            .replace("REPLICAS", String.valueOf(replicas))
            .replace("WHERE", where));
  }

  String kubectlOn(String master, String arguments) {
    return on(master, "kubectl --kubeconfig /etc/kubernetes/admin.conf " + arguments);
  }

  /** The command that asks a master's own etcd member, for a script that runs on that master. */
  static String etcdctl(String arguments) {
    return "etcdctl --endpoints https://127.0.0.1:2379 --cacert /etc/kubernetes/pki/etcd/ca.crt"
        + " --cert /etc/kubernetes/pki/etcd/server.crt --key /etc/kubernetes/pki/etcd/server.key "
        + arguments;
  }

  /** Makes {@code master} the leader of etcd. */
  void lead(String master) {
    on(
        master,
        "me=$("
            + etcdctl("endpoint status -w fields")
            + " | awk '/^\"MemberID\"/ {print $3}'); for url in $("
            + etcdctl("member list -w fields")
            + " | sed -n 's/^\"ClientURL\" : \"\\(.*\\)\"$/\\1/p'); do "
            + etcdctl("move-leader $(printf %x $me)").replace("https://127.0.0.1:2379", "$url")
            + " > /dev/null 2>&1 && break; done; true");
    assertThat(status().path("etcd").path("leader").asString("")).isEqualTo(master);
  }

  JsonNode status() {
    return look("status", "-o", "json").json();
  }

  /**
   * The problems in {@code status}, except those that old versions, earlier tests and missing
   * buckets cause.
   */
  static List<JsonNode> problems(JsonNode status) {
    return status
        .path("problems")
        .valueStream()
        .filter(problem ->
            !problem
                .path("code")
                .asString("")
                .matches(
                    "kubernetes-end-of-life|node-returned|rebuild-not-prepared|pods-unschedulable"))
        // A controller can still be in the back-off of an earlier fault.
        .filter(problem ->
            !problem
                .at("/outage/component")
                .asString("")
                .matches("kube-(scheduler|controller-manager)"))
        .toList();
  }

  /** Waits until the cluster is healthy, and returns its status. Prints the problems until then. */
  JsonNode isHealthy(Duration within) {
    Instant deadline = Instant.now().plus(within);
    // the pauses leave the processors to a cluster that is recovering
    return await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(2))
        .forever()
        .until(
            this::status,
            status -> {
              String state = status.path("state").asString("");
              if (state.equals("healthy")) {
                return true;
              }
              String problems = state + " " + status.path("problems");
              System.out.println("e2e: not healthy: " + problems);
              assertThat(Instant.now()).as(problems).isBefore(deadline);
              return false;
            });
  }

  /** The same after a successful run. On a busy machine, a single status can take 15 seconds. */
  JsonNode isHealthy() {
    return isHealthy(Duration.ofSeconds(30));
  }

  /** Applies, and applies again: the second run must change nothing. */
  void applyTwice() {
    Result first = mainstay("apply", "--yes", "-o", "json");
    assertThat(first.exit()).as(first.toString()).isZero();
    applyChangesNothing();
  }

  /** An apply that has nothing to do. */
  void applyChangesNothing() {
    changedNothing(look("apply", "--yes", "-o", "json"));
  }

  static void changedNothing(Result again) {
    assertThat(again.exit()).as(again.toString()).isZero();
    // by the reasons of its steps, which say in a line what was amiss
    assertThat(again.json().path("changes").asInt(-1)).as(steps(again.json())).isZero();
  }

  private static String steps(JsonNode applied) {
    List<String> steps = new ArrayList<>();
    for (JsonNode phase : applied.path("phases")) {
      for (JsonNode step : phase.path("steps")) {
        steps.add(
            "%s (%s)".formatted(step.path("id").asString(""), step.path("what").asString("")));
      }
    }
    return String.join(", ", steps);
  }

  /**
   * The cluster after {@code nodes} went on at {@code on}: it comes back by itself, and an apply
   * waits at most. Until kubelets have spoken the API says what was before, so that a cluster that
   * is called healthy would turn out not to be: what it says of their containers must be newer.
   */
  void comesBackAfterABoot(String master, Instant on, List<String> nodes) {
    for (String node : nodes) {
      await()
          .atMost(Duration.ofMinutes(3))
          .untilAsserted(() ->
              assertThat(
                      kubectlOn(
                              master,
                              "get pods -A --field-selector spec.nodeName="
                                  + node
                                  + "."
                                  + name
                                  + ".internal -o jsonpath='{range"
                                  + " .items[*].status.containerStatuses[*]}{.state.running.startedAt}{\"\\n\"}{end}'")
                          .lines())
                  .as(node)
                  .isNotEmpty()
                  .allMatch(started ->
                      !started.isBlank()
                          && !Instant.parse(started).isBefore(on.truncatedTo(ChronoUnit.SECONDS))));
    }
    isHealthy(Duration.ofMinutes(3));
    Result apply = mainstay("apply", "--yes", "-o", "json");
    assertThat(apply.exit()).as(apply.toString()).isZero();
    if (apply.json().path("changes").asInt(-1) != 0) {
      assertThat(stepsOfLastRun()).containsExactly("cluster/verify");
    }
    applyChangesNothing();
  }

  /** What the last run of apply wrote so far. */
  String journalOfLastRun() throws IOException {
    return Files.readString(runs().getLast().resolve("journal.jsonl"));
  }

  private List<String> stepsOfLastRun() {
    try {
      return journalOfLastRun()
          .lines()
          .map(line -> line.replaceFirst(".*\"event\":\"started\",\"step\":\"([^\"]*)\".*", "$1"))
          .filter(step -> !step.startsWith("{"))
          .toList();
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  /** The folders of the runs so far, the oldest first. */
  List<Path> runs() throws IOException {
    Path folder = ClusterHome.beside(playground.clusterFile(), new ClusterName(name)).runs();
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> runs = Files.list(folder)) {
      return runs.filter(run -> Files.exists(run.resolve("journal.jsonl"))).sorted().toList();
    }
  }

  /**
   * Starts an apply and kills it when the first step whose id begins with {@code path} begins; at
   * once where its plan has no such step.
   *
   * @return whether such a step was running
   */
  boolean killWhen(String path) throws IOException {
    long before = runs().size();
    Running apply = program.start(with("apply", "--yes"));
    String began = "\"event\":\"started\",\"step\":\"" + path;
    await()
        .atMost(Duration.ofMinutes(8))
        .pollInterval(Duration.ofMillis(100))
        .until(() -> {
          String journal = runs().size() > before ? journalOfLastRun() : "";
          return !apply.process().isAlive()
              || journal.contains(began)
              || (journal.contains("\"event\":\"started\"")
                  && !journal.contains("\"step\":\"" + path));
        });
    boolean inTheMiddle = apply.process().isAlive() && journalOfLastRun().contains(began);
    apply.kill();
    System.out.println("e2e: killed when " + path + " began: " + inTheMiddle);
    return inTheMiddle;
  }
}
