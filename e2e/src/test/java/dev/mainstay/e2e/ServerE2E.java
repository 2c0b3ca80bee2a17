package dev.mainstay.e2e;

import static dev.mainstay.e2e.Browser.button;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import dev.mainstay.model.NodeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two people use the pages of the server in a browser to add the shared cluster's second worker.
 */
@Order(SharedCluster.ORDER + 5)
@ExtendWith(SharedCluster.class)
final class ServerE2E {
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;
  private static final String PASSWORD = "correct horse battery";
  private static final String PAGES = "/clusters/" + SharedCluster.NAME;

  @Test
  void aSecondPersonApprovesANewWorkerAndTheMapShowsALostMaster(@TempDir Path data)
      throws IOException, InterruptedException {
    SharedCluster.withoutSecondWorker();
    try (ServerProcess server =
            ServerProcess.start(CLUSTER.program, data, "--playground", SharedCluster.NAME);
        Browser browser = new Browser()) {
      String url = server.url();
      Page admin = browser.open(server.link());
      Page bob = inviteSecondPerson(browser, admin, url);
      String text = SharedCluster.fileWithSecondWorker();
      propose(browser, admin, url, text);
      approve(browser, bob, admin.url());
      Files.writeString(CLUSTER.playground.clusterFile(), text);
      assertThat(CLUSTER.kubectl("get nodes")).containsPattern("w2\\.\\S+ +Ready");

      admin.navigate(url + PAGES);
      admin.getByText("The cluster matches its cluster file.").waitFor();
      node(admin, "w2").locator(".up").nth(2).waitFor();
      browser.inspect(admin, "cluster");
      showsANodeAndTheTimeline(browser, admin, url);
      admin.navigate(url + PAGES + "/access");
      String kubeconfig =
          Files.readString(admin.waitForDownload(() -> button(admin, "Download").click()).path());
      assertThat(kubeconfig).contains("client-certificate-data", "mainstay:admin");
      for (String page :
          List.of(
              "/runs", "/drills", "/backups", "/schedules", "/settings", "/audit", "/change/2")) {
        admin.navigate(url + PAGES + page);
        browser.inspect(admin, "cluster" + page.replace('/', '-'));
      }
      for (String page : List.of("", "add-cluster", "account", "admin", "missing")) {
        admin.navigate(url + "/" + page);
        browser.inspect(admin, page.isEmpty() ? "fleet" : page);
      }
      admin.navigate(url + PAGES);
      losesAMaster(browser, admin);
    }
    CLUSTER.isHealthy(Duration.ofMinutes(3));
    // The server and the command line must agree on every file and on the stored configuration.
    CLUSTER.applyChangesNothing();
  }

  private static Page inviteSecondPerson(Browser browser, Page admin, String url)
      throws IOException {
    admin.navigate(url + "/admin");
    Locator form = admin.locator("form[action='/users']");
    form.getByLabel("New user").fill("bob");
    form.getByLabel("Password").fill(PASSWORD);
    form.getByLabel("Role").selectOption("operator");
    button(admin, "Create the user").click();
    admin.locator("td:text-is('bob')").first().waitFor();
    admin.navigate(url + PAGES + "/settings");
    button(admin, "Require a second person").click();
    button(admin, "Allow own approvals").waitFor();

    Page bob = browser.open(url + PAGES + "/runs");
    bob.getByLabel("User name").fill("bob");
    bob.getByLabel("Password").fill("wrong");
    button(bob, "Sign in").click();
    bob.getByText("the user name or the password is wrong").waitFor();
    browser.inspect(bob, "sign-in");
    bob.getByLabel("Password").fill(PASSWORD);
    button(bob, "Sign in").click();
    bob.waitForURL(url + PAGES + "/runs");
    return bob;
  }

  private static void propose(Browser browser, Page admin, String url, String text)
      throws IOException {
    admin.navigate(url + PAGES + "/change");
    Locator editor = admin.locator("textarea[name='files.cluster.yaml']");
    editor.fill(text.replace("workers:", "wrokers:"));
    assertThat(admin.locator(".gutter .bad").innerText())
        .isEqualTo(String.valueOf(text.lines().toList().indexOf("workers:") + 1));
    browser.inspect(admin, "change");
    editor.fill(text);
    admin.getByLabel("What is this change for?").fill("Add a second worker");
    button(admin, "Save and plan").click();

    button(admin, "Trust and plan again").waitFor();
    browser.inspect(admin, "run-host-key");
    button(admin, "Trust and plan again").click();
    admin.getByText("A second person must approve this plan.").waitFor();
    assertThat(admin.locator("main").innerText())
        .contains("+  w2: ", "node missing", "Reason: Add a second worker")
        .doesNotContain("Approve and run");
  }

  private static void approve(Browser browser, Page bob, String run) throws IOException {
    bob.navigate(run);
    browser.inspect(bob, "run-plan");
    button(bob, "Approve and run").click();
    bob.locator(".timeline rect").first().waitFor();
    bob.reload();
    assertThat(bob.locator(".timeline").innerText()).contains("w2");
    Locator finished = bob.locator("#progress:not([data-state=running])");
    finished.waitFor(new Locator.WaitForOptions().setTimeout(300_000));
    assertThat(finished.innerText()).startsWith("Succeeded");
    browser.inspect(bob, "run-finished");
  }

  private static void showsANodeAndTheTimeline(Browser browser, Page page, String url)
      throws IOException {
    page.navigate(url + PAGES + "/nodes");
    browser.inspect(page, "cluster-nodes");
    page.locator("a:text-is('m1')").click();
    page.locator("#node-details h2:text-is('Pods')").waitFor();
    assertThat(page.locator("#node-details").innerText())
        .contains("MemoryPressure", "Disk /")
        .containsPattern("etcd-m1\\S*\\s+kube-system\\s+\\w+\\s+1")
        .doesNotContain("unknown");
    page.locator("select[name=component]").selectOption("proxy");
    page.locator("select[name=minutes]").selectOption("10080");
    button(page, "Show logs").click();
    page.locator("#logs pre").waitFor();
    browser.inspect(page, "cluster-node");

    page.navigate(url + PAGES + "/timeline?kind=run");
    page.getByText("Command line: mainstay apply").first().waitFor();
    assertThat(page.locator(".events li").first().innerText()).contains("Add a second worker");
    page.navigate(url + PAGES + "/timeline");
    browser.inspect(page, "cluster-timeline");
  }

  private static void losesAMaster(Browser browser, Page page)
      throws IOException, InterruptedException {
    node(page, "m2").getByText("Healthy").waitFor();
    NodeName master = new NodeName("m2");
    Thread powerOff = Thread.ofPlatform().start(() -> CLUSTER.playground.stop(master));
    try {
      long start = System.nanoTime();
      page.locator("[data-node=m2].bad").waitFor();
      System.out.printf(
          "e2e: the map showed the lost master after %.1f s%n", (System.nanoTime() - start) / 1e9);
      node(page, "w2").locator(".down:has-text('m2')").waitFor();
      node(page, "w2").getByText("Degraded").waitFor();
      browser.inspect(page, "cluster-lost-master");
      // The open map keeps the checks frequent.
      Page timeline = page.context().newPage();
      timeline.navigate(page.url() + "/timeline?kind=failover");
      timeline
          .locator(".events li:has(a:text-is('m2')):has-text('as down')")
          .first()
          .waitFor(new Locator.WaitForOptions().setTimeout(120_000));
      timeline.navigate(page.url() + "/timeline");
      Locator incident = timeline.locator(".incident:has-text('Ongoing'):has-text('m2')").first();
      incident.locator("summary").click();
      assertThat(incident.innerText()).contains("What Mainstay did", "as down");
      browser.inspect(timeline, "cluster-incident");
    } finally {
      powerOff.join();
      CLUSTER.playground.start(master);
    }
  }

  private static Locator node(Page page, String name) {
    return page.locator("[data-node=" + name + "]");
  }
}
