package dev.mainstay.e2e;

import static dev.mainstay.e2e.Browser.button;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.TimeoutError;
import com.microsoft.playwright.options.AriaRole;
import dev.mainstay.bundle.Digests;
import dev.mainstay.model.NodeName;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * An admin creates a cluster in a browser without writing YAML, operates it, finds the cause of an
 * outage, and adopts the cluster again. The tests need the first one, but not each other.
 */
// Creating a cluster needs the CPUs that the parallel checks use at the start of a run.
@Order(SharedCluster.ORDER + 11)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class GuidedE2E {
  private static final String NAME = "guided";
  private static final String BASE = "/clusters/" + NAME;
  private static final Cluster CLUSTER = new Cluster(NAME, Program.here());
  private static final String MANIFEST = "/etc/kubernetes/manifests/kube-apiserver.yaml";
  private static final String PASSWORD = "correct horse battery";

  @RegisterExtension
  final AfterTestExecutionCallback printsFailures =
      context -> context.getExecutionException().ifPresent(this::print);

  private ServerProcess server;
  private Browser browser;
  private Page page;
  private boolean isCreated;

  @BeforeAll
  void start(@TempDir Path data) throws IOException {
    CLUSTER.down();
    CLUSTER.playground.up(
        PlaygroundSpec.DEFAULT.withMasters(1).withWorkers(1), PlaygroundProgress.SILENT);
    server = ServerProcess.startOnPostgres(CLUSTER.program, data);
    browser = new Browser();
    page = browser.open(server.link());
  }

  @AfterAll
  void stop() {
    try (ServerProcess _ = server;
        Browser _ = browser) {
      System.out.println("e2e: checking the faults of the pages and the log of the server");
    } finally {
      CLUSTER.down();
    }
  }

  @Test
  @Order(1)
  void createsAClusterFromEmptyHosts() throws IOException {
    page.navigate(server.url());
    follow(link("Add a cluster"));
    browser.inspect(page, "add-cluster");
    follow(link("Create a cluster"));
    page.getByLabel("Name of the cluster").fill(NAME);
    page.getByLabel("Addresses of the masters").fill(address("m1"));
    page.getByLabel("Addresses of the workers").fill(address("m1"));
    button(page, "Continue").click();
    page.getByText("some values are not valid").waitFor();
    browser.inspect(page, "guide-hosts");
    page.reload();
    page.getByLabel("Addresses of the workers").fill(address("w1"));
    submit("Continue");
    browser.inspect(page, "guide-ssh-key");
    String install = page.locator("#install-key").innerText();
    installKey("m1", install);
    submit("Connect to the hosts");
    browser.inspect(page, "guide-host-keys");
    confirmHostKeys("m1", "w1");
    assertThat(host("w1")).contains("Failed", "Install the public key");
    browser.inspect(page, "guide-checks-failed");

    installKey("w1", install);
    page.navigate(server.url() + "/add-cluster");
    follow(link("Continue with " + NAME));
    submit("Check again");
    assertThat(List.of(host("m1"), host("w1"))).allMatch(text -> text.contains("Passed"));
    browser.inspect(page, "guide-checks");
    follow(link("Choose add-ons"));
    page.locator("#local-storage").check();
    browser.inspect(page, "guide-addons");
    submit("Review the plan");
    approve();
    isCreated = true;
    assertThat(CLUSTER.kubectl("get nodes --no-headers").lines())
        .hasSize(2)
        .allMatch(line -> line.contains(" Ready "));
    assertThat(CLUSTER.kubectl("get storageclasses")).contains("(default)");
  }

  @Test
  @Order(2)
  void showsTheNodes() throws IOException {
    open("/nodes");
    page.locator("[aria-label=Nodes] td:text-is('yes')").nth(1).waitFor();
    browser.inspect(page, "nodes");
    open("/nodes/m1");
    page.getByText("kube-scheduler-m1").first().waitFor();
    browser.inspect(page, "node");
  }

  @Test
  @Order(3)
  void showsARunOfTheCommandLineOnTheTimeline() throws IOException {
    open("");
    Path file = CLUSTER.playground.clusterFile();
    String original = Files.readString(file);
    try {
      Files.writeString(
          file, original.replaceFirst("w1: (\\S+)", "w1: {address: $1, labels: {team: blue}}"));
      CLUSTER.set("addons", "{local-storage: {}}");
      CLUSTER.succeeds("apply", "--yes");
    } finally {
      Files.writeString(file, original);
    }
    checkUntil("/timeline", "Command line: mainstay apply");
    browser.inspect(page, "timeline");
  }

  @Test
  @Order(4)
  void kubeconfigsWorkOnceTheirRolesAreChosen() throws IOException {
    open("/access");
    browser.inspect(page, "access");
    Page viewer = newUser("vera", "viewer");
    assertThat(viewer.locator("main").innerText()).contains("No Kubernetes role is chosen");
    browser.inspect(viewer, "access-viewer");
    Kubectl kubectl = kubectlOf(viewer);
    Kubectl operator = kubectlOf(newUser("otto", "operator"));
    open("/access");
    page.getByLabel("Viewers and planners").selectOption("view");
    page.getByLabel("Operators").selectOption("edit");
    submit("Plan the change");
    awaitRun("awaiting-approval");
    assertThat(page.locator(".plan").textContent()).contains("mainstay-access");
    assertThat(kubectl.tryCall("get", "pods", "-A").said()).contains("Forbidden");
    approve();
    assertThat(kubectl.call("get", "pods", "-A")).contains("kube-apiserver");
    assertThat(kubectl.tryCall("get", "secrets", "-A").said()).contains("Forbidden");
    assertThat(operator.call("create", "configmap", "mine")).contains("created");
  }

  @Test
  @Order(5)
  void listsAndDownloadsABackup() throws IOException {
    open("/backups");
    submit("Back up now");
    awaitRun("succeeded");
    open("");
    page.locator("[aria-label=Backups] td:text-is('server')").waitFor();
    open("/backups");
    browser.inspect(page, "backups");
    try (ZipFile zip =
        new ZipFile(page.waitForDownload(() -> link("Download").click()).path().toFile())) {
      ZipEntry snapshot =
          zip.stream().filter(entry -> entry.getName().endsWith(".db")).findFirst().orElseThrow();
      assertThat(zip.getInputStream(zip.getEntry(snapshot.getName() + ".json")).readAllBytes())
          .asString()
          .contains(Digests.of(zip.getInputStream(snapshot).readAllBytes()));
    }
  }

  @Test
  @Order(6)
  void reachesTheLogLineOfABrokenApiServerInTwoClicks() throws IOException {
    open("");
    // The kubelet would also read a temporary file in its directory.
    CLUSTER.on(
        "m1",
        "cp %1$s /root/intact.yaml && sed 's/^\\( *- \\)kube-apiserver$/&\\n\\1--no-such-flag/' /root/intact.yaml > %1$s && grep -q no-such-flag %1$s"
            .formatted(MANIFEST));
    try {
      await()
          .atMost(Duration.ofMinutes(2))
          .pollInterval(Duration.ofSeconds(2))
          .until(() -> CLUSTER.tryOn("m1", "grep -rq 'unknown flag' /var/log/pods").exit() == 0);
      checkUntil("", "View logs");
      page.navigate(server.url());
      browser.inspect(page, "fleet-outage");
      follow(page.locator("a.reason"));
      browser.inspect(page, "cluster-outage");
      follow(link("View logs").first());
      page.locator("#logs .log-window").getByText("unknown flag: --no-such-flag").first().waitFor();
      browser.inspect(page, "node-logs");
    } finally {
      CLUSTER.on("m1", "cp /root/intact.yaml " + MANIFEST);
    }
  }

  @Test
  @Order(7)
  void adoptsTheClusterAfterItsRelease() throws IOException {
    open("/settings");
    page.getByLabel("Enter the name of the cluster").fill(NAME);
    follow(page.locator("form[action='" + BASE + "/delete'] button"));

    CLUSTER.isHealthy(Duration.ofMinutes(3));
    CLUSTER.succeeds("release", "--yes");

    follow(link("Add a cluster"));
    follow(link("Adopt a cluster"));
    page.getByLabel("Name of the cluster").fill(NAME);
    page.getByLabel("Address of a master").fill(address("m1"));
    browser.inspect(page, "adopt-hosts");
    submit("Continue");
    for (String host : List.of("m1", "w1")) {
      installKey(host, page.locator("#install-key").innerText());
    }
    submit("Connect to the hosts");
    confirmHostKeys("m1");
    confirmHostKeys("w1");
    browser.inspect(page, "adopt-checks");
    assertThat(text()).contains("w1 (" + address("w1") + ")", "What the adoption changes");
    follow(link("Choose add-ons"));
    page.locator("#local-storage").check();
    submit("Review the plan");
    awaitRun("awaiting-approval");
    assertThat(page.locator(".plan").innerText()).contains("adopt/");
    approve();
    assertThat(CLUSTER.on("w1", "ls /etc/mainstay")).contains("stage").doesNotContain("unmanaged");
    open("/runs/2");
    awaitRun("awaiting-approval");
    // If an earlier test has chosen Kubernetes roles, the plan removes their add-on.
    page.getByLabel("Enter the name of the cluster").all().forEach(field -> field.fill(NAME));
    approve();
    assertThat(CLUSTER.kubectl("get storageclasses")).contains("(default)");
    page.navigate(server.url());
    page.locator("td :text-is('Healthy')").waitFor();
  }

  private static Kubectl kubectlOf(Page user) {
    return new Kubectl(user.waitForDownload(() -> button(user, "Download").click()).path());
  }

  private Page newUser(String name, String role) {
    page.navigate(server.url() + "/admin");
    Locator form = page.locator("form[action='/users']");
    form.getByLabel("New user").fill(name);
    form.getByLabel("Password").fill(PASSWORD);
    form.getByLabel("Role").selectOption(role);
    submit("Create the user");
    Page user = browser.open(server.url() + BASE + "/access");
    user.getByLabel("User name").fill(name);
    user.getByLabel("Password").fill(PASSWORD);
    button(user, "Sign in").click();
    user.waitForURL(server.url() + BASE + "/access");
    return user;
  }

  private static String address(String host) {
    return CLUSTER.playground.host(new NodeName(host)).address().value();
  }

  private static void installKey(String host, String command) {
    CLUSTER.on(host, "export HOME=/root; " + command);
  }

  private void confirmHostKeys(String... hosts) {
    for (String host : hosts) {
      assertThat(text())
          .containsAnyOf(
              CLUSTER
                  .on(
                      host,
                      "cat /etc/ssh/ssh_host_*_key.pub | ssh-keygen -lf - | grep -o 'SHA256:[^ ]*'")
                  .lines()
                  .toArray(String[]::new));
    }
    submit("Confirm and check");
  }

  private String host(String name) {
    return page.locator(".host:has(> strong:has-text('" + name + " ('))").innerText();
  }

  private void approve() {
    awaitRun("awaiting-approval");
    submit("Approve and run");
    awaitRun("succeeded");
  }

  private void awaitRun(String state) {
    Locator settled =
        page.locator(
            "#progress:not([data-state=planning]):not([data-state=queued]):not([data-state=running])");
    settled.waitFor(within(Duration.ofMinutes(6)));
    page.waitForLoadState();
    assertThat(settled.getAttribute("data-state")).isEqualTo(state);
  }

  private void open(String path) {
    assertThat(isCreated).as("the first test has created the cluster").isTrue();
    page.navigate(server.url() + BASE + path);
  }

  /** Repeats the request, because the server ignores it while an earlier check is running. */
  private void checkUntil(String path, String expected) {
    await()
        .pollInSameThread()
        .atMost(Duration.ofMinutes(2))
        .ignoreException(TimeoutError.class)
        .untilAsserted(() -> {
          open("");
          submit("Check now");
          open(path);
          page.getByText(expected).first().waitFor(within(Duration.ofSeconds(25)));
        });
  }

  private Locator link(String name) {
    return page.getByRole(AriaRole.LINK, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  private void submit(String name) {
    System.out.println("e2e: selecting " + name);
    follow(button(page, name));
  }

  /**
   * Clicks, and waits for the next page, which may have the same URL. Fails if a form shows an
   * error.
   */
  private void follow(Locator target) {
    page.evaluate("document.body.classList.add('left')");
    target.click();
    page.locator("body:not(.left), .outcome [role=alert]")
        .first()
        .waitFor(within(Duration.ofMinutes(2)));
    page.waitForLoadState();
    assertThat(page.locator("body.left").count()).as("pages that were not left").isZero();
  }

  private static Locator.WaitForOptions within(Duration limit) {
    return new Locator.WaitForOptions().setTimeout((double) limit.toMillis());
  }

  private String text() {
    return page.locator("main").innerText();
  }

  private void print(Throwable failure) {
    Consumer<Object> print =
        value ->
            value
                .toString()
                .lines()
                .filter(line -> !line.isBlank())
                .limit(200)
                .forEach(line -> System.out.println("e2e: " + line));

    Stream.of(failure.getStackTrace())
        .filter(frame -> frame.getClassName().equals(getClass().getName()))
        .forEach(print);
    print.accept(page.url() + "\n" + text());
    try {
      print.accept(Files.readString(server.running().err()));
    } catch (IOException unreadable) {
      print.accept(unreadable);
    }
  }
}
