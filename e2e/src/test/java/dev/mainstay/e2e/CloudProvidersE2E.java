package dev.mainstay.e2e;

import static dev.mainstay.e2e.Browser.button;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import dev.mainstay.e2e.providers.HetznerStandIn;
import dev.mainstay.e2e.providers.Machines;
import dev.mainstay.e2e.providers.ProxmoxStandIn;
import dev.mainstay.e2e.providers.StandIn;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.PlaygroundHome;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundProvider;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hetzner and Proxmox, with stand-ins whose servers are playground hosts. */
final class CloudProvidersE2E {
  private static final String NAME = "rented";

  private final Cluster cluster = new Cluster(NAME, Program.here());
  private final PlaygroundProvider playground =
      new PlaygroundProvider(PlaygroundHome.ofUser(System.getenv()), NAME);
  private final Machines machines = new PlaygroundMachines(cluster, playground);
  private String subnet = "";
  @TempDir Path directory;

  @BeforeEach
  void start() throws IOException {
    cluster.down();
    playground.up(PlaygroundSpec.DEFAULT, Optional.empty(), PlaygroundProgress.SILENT);
    subnet =
        cluster
            .playground
            .add(Role.WORKER, new NodeName("foreign"), HostOptions.DEFAULT)
            .address()
            .value()
            .replaceFirst("\\d+$", "");
  }

  @AfterEach
  void stop() {
    cluster.down();
  }

  @Test
  void proxmoxReplacesAWorkerRebuildsAMasterAndAResetDeletesNoServer() throws Exception {
    try (ProxmoxStandIn account = new ProxmoxStandIn(machines)) {
      PrivateCa ca = PrivateCa.create(directory, "127.0.0.1");
      account.moveTo(ca.listen());
      Path file = directory.resolve("cluster.yaml");
      Program.Result init =
          cluster.program.run(
              "init",
              "-f",
              file.toString(),
              "--provider",
              "proxmox",
              "--set",
              "url=" + account.url(),
              "--set",
              "token=" + StandIn.TOKEN,
              "--set",
              "ca=" + ca.file(),
              "--set",
              "network=" + subnet + "0/24",
              "--set",
              "addresses=%1$s150-%1$s159".formatted(subnet));
      assertThat(init.exit()).as(init.toString()).isZero();
      Files.writeString(
          cluster.playground.clusterFile(),
          Files.readString(file)
              .replace("masters: 3", "masters: 1")
              .replace("count: 2", "count: 1")
              .replaceFirst("(?m)^etcd:\n(  .*\n)+", ""));
      cluster.set("ssh", "{user: admin, key: id_ed25519}");
      cluster.set("etcd", "{backup: {recipient: " + EtcdE2E.RECIPIENT + "}}");
      cluster.succeeds("check");
      assertThat(cluster.status().toString()).contains("no server of a master is known");
      cluster.applyTwice();
      cluster.kubectl("create configmap kept");
      cluster.succeeds("etcd", "backup");
      replacesTheWorkerOnlyAsApproved(account);
      cluster.isHealthy();
      rebuildsTheOnlyMaster(account);
      cluster.succeeds("reset", "--yes");
      assertThat(account.contents()).containsExactly("m2", "w2");
      cluster.succeeds("destroy", "--yes");
      assertThat(account.contents()).isEmpty();
    }
  }

  private void replacesTheWorkerOnlyAsApproved(StandIn account) throws IOException {
    Path file = cluster.playground.clusterFile();
    String original = Files.readString(file);
    Files.writeString(file, original.replace("workers:\n", "workers:\n  stray: {count: 1}\n"));
    cluster.succeeds("apply", "--yes", "--only", "servers/create");
    Files.writeString(file, original);

    String[] replace = {"apply", "--yes", "--replace", "w1", "--remove", "stray1"};
    Program.Running first = cluster.program.start(cluster.with(replace));
    await().atMost(Duration.ofMinutes(1)).until(() -> account.contents().contains("w2"));
    // The approved plan does not include the repair of this change, which happens while w2 boots.
    cluster.on("m1", "mv /etc/sysctl.d/99-zz-mainstay.conf /root");
    assertThat(first.await().err()).contains("has changed since its servers were planned");
    assertThat(cluster.kubectl("get nodes")).contains("w1.").doesNotContain("w2.");
    assertThat(account.contents()).contains("stray1");

    cluster.on("m1", "mv /root/99-zz-mainstay.conf /etc/sysctl.d");
    cluster.succeeds(replace);
    assertThat(account.contents()).containsExactly("m1", "w2");
  }

  private void rebuildsTheOnlyMaster(StandIn account) throws IOException {
    account.lose("m1");
    assertThat(cluster.mainstay("apply", "--yes").err()).contains("master-servers-lost");
    cluster.succeeds("apply", "--yes", "--only", "servers/create");
    Path identity = Files.writeString(directory.resolve("etcd.key"), EtcdE2E.IDENTITY + "\n");
    cluster.succeeds("etcd", "restore", "latest", "--identity", identity.toString(), "--yes");
    // The backup does not have w2, so both CoreDNS pods have started on the master.
    cluster.applyTwice();
    cluster.isHealthy(Duration.ofMinutes(2));
    assertThat(cluster.kubectlOn("m2", "get configmaps,nodes"))
        .contains("kept", "w2.")
        .doesNotContain("m1.", "w1.");
  }

  @Test
  void aPlanFindsAnImageThatThePlaygroundDoesNotHave() throws Exception {
    Path file = cluster.playground.clusterFile();
    Files.writeString(file, Files.readString(file).replace("image: debian-12", "image: debian-9"));
    assertThat(cluster.mainstay("plan").err())
        .contains("the playground has no image debian-9", "[provider-refused]");
  }

  @Test
  void theCasOfTheMachineDecideWhoGetsTheToken() throws Exception {
    try (HetznerStandIn account = new HetznerStandIn(machines)) {
      PrivateCa ca = PrivateCa.create(directory, "127.0.0.1");
      account.moveTo(ca.listen());
      String[] init = {
        "init",
        "-f",
        directory.resolve("cluster.yaml").toString(),
        "--provider",
        "hetzner",
        "--set",
        "url=" + account.url(),
        "--set",
        "token=" + StandIn.TOKEN
      };
      assertThat(cluster.program.run(init).err())
          .contains("certification path", "[provider-unavailable]");
      Program.Result trusted = new Program(Map.of("SSL_CERT_FILE", ca.file().toString())).run(init);
      assertThat(trusted.exit()).as(trusted.toString()).isZero();
    }
  }

  @Test
  void theGuideCreatesAndDestroysAClusterAtHetznerOnPostgres() throws Exception {
    try (HetznerStandIn account = new HetznerStandIn(machines);
        ServerProcess server =
            ServerProcess.startOnPostgres(
                cluster.program, directory, "--allow-provider", account.url());
        Browser browser = new Browser()) {
      Page page = browser.open(server.link());
      page.navigate(server.url() + "/add-cluster/provider");
      browser.inspect(page, "guide-provider");
      page.getByLabel("Name of the cluster").fill(NAME);
      page.getByLabel("Masters").fill("1");
      page.getByLabel("Workers").fill("0");
      page.locator("[name=provider]").selectOption("command");
      page.locator("[name=settings]").fill("path=/bin/true");
      button(page, "Show the plan").click();
      page.getByText("the console may not use /bin/true").waitFor();
      page.locator("[name=provider]").selectOption("hetzner");
      page.locator("[name=settings]")
          .fill("url=%s\nnetwork=%s0/24".formatted(account.url(), subnet));
      page.getByLabel("API token").fill(StandIn.TOKEN);
      button(page, "Show the plan").click();
      assertThat(approve(page))
          .contains("0.00 EUR before, 5.50 EUR after")
          .doesNotContain("sesame");
      page.navigate(server.url() + "/clusters/rented/runs/2");
      approve(page);
      assertThat(cluster.kubectl("get nodes")).contains(" Ready ");
      assertThat(cluster.kubectl("-n kube-system get configmap mainstay -o yaml"))
          .contains("HCLOUD_TOKEN")
          .doesNotContain("sesame");
      page.navigate(server.url() + "/clusters/rented/settings");
      button(page, "Plan the deletion").click();
      assertThat(approve(page)).contains("Delete the network");
      assertThat(account.contents()).isEmpty();
    }
  }

  /** Returns the page that was approved. */
  private static String approve(Page page) {
    String plan = awaitRun(page, "awaiting-approval", "");
    page.locator("input[name=confirm]").all().forEach(field -> field.fill(NAME));
    button(page, "Approve and run").click();
    awaitRun(page, "succeeded", ":not([data-state=awaiting-approval])");
    return plan;
  }

  private static String awaitRun(Page page, String state, String earlier) {
    Locator settled =
        page.locator(
            "#progress:not([data-state=planning]):not([data-state=queued]):not([data-state=running])"
                + earlier);
    settled.waitFor(new Locator.WaitForOptions().setTimeout(180_000));
    page.waitForLoadState();
    String text = requireNonNull(page.locator("main").textContent());
    assertThat(settled.getAttribute("data-state")).as(text).isEqualTo(state);
    return text;
  }
}
