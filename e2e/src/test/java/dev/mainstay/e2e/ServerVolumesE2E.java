package dev.mainstay.e2e;

import static dev.mainstay.e2e.Browser.button;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.WaitForSelectorState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * A person restores, undoes and discards the data of volumes in the console, with a real browser.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ServerVolumesE2E {
  private static final String NAME = "copies";
  private static final Cluster CLUSTER = new Cluster(NAME, Program.here());
  private static final FilesApp SHOP = new FilesApp(CLUSTER, "shop");
  private static final FilesApp BLOG = new FilesApp(CLUSTER, "blog");

  @TempDir private static Path directory;
  private static BackupBucket bucket;
  private static ServerProcess server;
  private static Browser browser;
  private static Page page;
  private static String backup = "";

  @BeforeAll
  static void create() throws IOException, InterruptedException {
    CLUSTER.down();
    CLUSTER.succeeds("playground", "up", "--masters", "1", "--workers", "2", "--hosts-only");
    bucket = new BackupBucket(CLUSTER, directory);
    CLUSTER.set("addons", "{local-storage: {}}");
    CLUSTER.set("volumes", bucket.volumes("never"));
    CLUSTER.succeeds("apply", "--yes");
    SHOP.deploy();
    BLOG.deploy();
    write(BLOG, "blog");
    server =
        ServerProcess.start(
            CLUSTER.program, Files.createDirectory(directory.resolve("console")), CLUSTER.with());
    browser = new Browser();
    page = browser.open(server.link());
    open(SHOP);
  }

  @AfterAll
  static void delete() {
    try (BackupBucket _ = bucket;
        ServerProcess _ = server;
        Browser _ = browser) {
      // They are closed in reverse order, even if one of them reports a fault.
    } finally {
      CLUSTER.down();
    }
  }

  private static String inPod(FilesApp app, String script) {
    app.awaitReady();
    return CLUSTER.kubectl("exec " + app.name() + "-0 -- sh -c '" + script + "'").strip();
  }

  private static void write(FilesApp app, String text) {
    inPod(app, "echo " + text + " > /data/text");
  }

  private static String read(FilesApp app) {
    return inPod(app, "cat /data/text");
  }

  private static void open(String path) {
    page.navigate(server.url() + "/clusters/" + NAME + path);
  }

  private static void open(FilesApp app) {
    open("/volumes/claim?claim=" + app.claim());
    page.locator("#volumes").getByText(app.claim()).first().waitFor();
  }

  private static Locator row(String card, String text) {
    return page.locator("#" + card + " tbody tr")
        .filter(new Locator.FilterOptions().setHasText(text));
  }

  /** The row of a copy, once its size has been loaded. */
  private static Locator copy(String text) {
    Locator row =
        row("copies", text).filter(new Locator.FilterOptions().setHasNotText("not measured"));
    row.waitFor();
    return row;
  }

  private static Locator backupRow() {
    page.locator("#backups:not(:has-text('Reading the bucket'))").waitFor();
    assertThat(page.locator("#backups").innerText()).contains(backup);
    return row("backups", backup);
  }

  private static void click(Locator row, String button) {
    row.locator("button:text-is('" + button + "')").click();
  }

  /** Waits for the plan, and returns the text of its page. */
  private static String plan() {
    Locator progress = page.locator("#progress:not([data-state=planning])");
    assertThat(progress.innerText()).startsWith("Awaiting approval");
    return page.locator("main").innerText();
  }

  private static void approve(String expected) {
    plan();
    page.getByLabel("Enter the name of the cluster").fill(NAME);
    button(page, "Approve and run").click();
    finishesAs(expected);
  }

  private static void finishesAs(String expected) {
    Locator finished =
        page.locator(
            "#progress:is([data-state=succeeded], [data-state=failed], [data-state=lapsed])");
    finished.waitFor(new Locator.WaitForOptions().setTimeout(180_000));
    assertThat(finished.innerText()).startsWith(expected);
  }

  @Test
  @Order(1)
  void restoresFromTheRowOfABackup() throws IOException {
    write(SHOP, "first");
    open(SHOP);
    assertThat(row("volumes", SHOP.claim()).locator(".badge.warn").innerText())
        .isEqualTo("no backup");
    button(page, "Back up now").click();
    finishesAs("Succeeded");
    write(SHOP, "second");

    open(SHOP);
    backup = page.locator("#backups td code").innerText();
    assertThat(backupRow().innerText()).contains(" kB");
    click(backupRow(), "Restore");
    assertThat(plan()).contains("from the backup " + backup);
    approve("Succeeded");
    assertThat(read(SHOP)).isEqualTo("first");

    open("/timeline");
    assertThat(page.locator("main").innerText())
        .contains("approved by admin", "from the backup " + backup);
    browser.inspect(page, "volumes-timeline");
    open("");
    page.getByText("1 of 2 current").waitFor();
    browser.inspect(page, "volumes-overview");
  }

  @Test
  @Order(2)
  void theSecondOfTwoUndosLapses() {
    write(SHOP, "third");
    inPod(SHOP, "head -c 3000000 /dev/urandom > /data/large");
    List<String> runs = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      open(SHOP);
      String id = copy("Replaced by a restore").locator("code").innerText();
      button(page, "Plan the undo").click();
      assertThat(plan()).contains("return to the copy " + id);
      runs.add(page.url());
    }
    page.navigate(runs.getFirst());
    approve("Succeeded");
    page.navigate(runs.getLast());
    approve("Lapsed");
    assertThat(read(SHOP)).isEqualTo("second");
  }

  @Test
  @Order(3)
  void restoresOneCopyAndDiscardsAnother() throws IOException {
    open(SHOP);
    click(backupRow(), "Restore");
    approve("Succeeded");
    open(SHOP);
    assertThat(copy("Replaced by an undo").innerText())
        .containsPattern("(just now|ago)\\s+3 MB\\s+" + SHOP.node());
    assertThat(copy("Replaced by a restore").innerText()).contains(" kB");
    String small = copy("Replaced by a restore").locator("code").innerText();
    backupRow().waitFor();
    browser.inspect(page, "volume-copies");

    click(copy("3 MB"), "Restore");
    approve("Succeeded");
    assertThat(read(SHOP)).isEqualTo("third");

    open(SHOP);
    click(copy(small), "Discard");
    assertThat(plan()).contains("1 step", "Delete the copy " + small);
    approve("Succeeded");
    open(SHOP);
    assertThat(page.locator("#copies td code").allInnerTexts()).hasSize(1).doesNotContain(small);
  }

  @Test
  @Order(4)
  void backsOutOfAFailedRestoreIntoAnExistingClaim() throws IOException {
    String before = read(SHOP);
    open(SHOP);
    page.locator("select[name=backup]").selectOption(backup);
    page.getByLabel("Into another claim").fill(BLOG.claim());
    button(page, "Plan the restore").click();
    assertThat(plan())
        .contains("This data is lost: the current data of the existing claim " + BLOG.claim());
    browser.inspect(page, "volume-loss");
    invertPacks();
    try {
      page.getByLabel("Accept the loss of " + BLOG.claim()).check();
      approve("Failed");
    } finally {
      invertPacks();
    }
    browser.inspect(page, "volume-failed");

    page.locator("a:text-is('" + BLOG.claim() + "')").click();
    page.locator("#unfinished").waitFor();
    browser.inspect(page, "volume-unfinished");
    page.locator("a:text-is('“Plan the restore”')").click();
    button(page, "Plan the restore").click();
    assertThat(plan())
        .contains("Restore the existing claim " + BLOG.claim() + " from the backup " + backup);
    button(page, "Cancel").click();
    page.locator("#progress[data-state=canceled]").waitFor();

    open(BLOG);
    button(page, "Plan the undo").click();
    assertThat(plan()).contains("Cancel the unfinished restore of " + BLOG.claim());
    approve("Succeeded");
    open(BLOG);
    assertThat(page.locator("main").innerText()).doesNotContainIgnoringCase("unfinished");
    assertThat(read(BLOG)).isEqualTo("blog");
    assertThat(read(SHOP)).isEqualTo(before);
  }

  /** The bucket then lists backups that cannot be read. A second call repairs them. */
  private static void invertPacks() throws IOException {
    try (Stream<Path> paths = Files.walk(directory.resolve("s3"))) {
      for (Path pack : paths.filter(one -> one.toString().matches(".*/data/../\\w+")).toList()) {
        byte[] bytes = Files.readAllBytes(pack);
        for (int i = 0; i < bytes.length; i++) {
          bytes[i] = (byte) ~bytes[i];
        }
        Files.write(pack, bytes);
      }
    }
  }

  @Test
  @Order(5)
  void restoresADeletedClaimAndADirectoryWithoutAVolume() throws IOException {
    String shop = read(SHOP);
    String volume = CLUSTER.kubectl("get pvc data-shop-0 -o jsonpath='{.spec.volumeName}'");
    CLUSTER.kubectl(
        "patch pv " + volume + " -p '{\"spec\":{\"persistentVolumeReclaimPolicy\":\"Retain\"}}'");
    CLUSTER.kubectl(
        "delete statefulset/shop statefulset/blog pvc/data-shop-0 pvc/data-blog-0 pv/" + volume);
    await().atMost(Duration.ofMinutes(2)).until(() -> CLUSTER.kubectl("get pv -o name").isBlank());

    open("/volumes?measure=true");
    assertThat(copy("Deleted with its claim").innerText()).contains(BLOG.claim());
    assertThat(copy("Without a PersistentVolume").innerText()).contains(SHOP.claim());
    browser.inspect(page, "volumes");
    open("");
    page.waitForResponse("**/check", () -> button(page, "Check now").click());

    open(BLOG);
    copy("Deleted with its claim");
    browser.inspect(page, "volume-deleted");
    click(copy("Deleted with its claim"), "Restore");
    approve("Succeeded");
    open(SHOP);
    click(copy("Without a PersistentVolume"), "Restore");
    approve("Succeeded");
    BLOG.deploy();
    SHOP.deploy();
    assertThat(read(BLOG)).isEqualTo("blog");
    assertThat(read(SHOP)).isEqualTo(shop);
  }

  @Test
  @Order(6)
  void showsARunningMoveAndThenItsResult() {
    String source = BLOG.node();
    String target = source.equals("w1") ? "w2" : "w1";
    open(BLOG);
    Locator nodes = page.getByLabel("New node");
    assertThat(nodes.innerText()).contains(target).doesNotContain(source);
    nodes.selectOption(target);
    button(page, "Plan the move").click();
    plan();
    button(page, "Approve and run").click();
    page.locator("#progress:is([data-state=queued], [data-state=running])").waitFor();
    open(BLOG);
    page.getByText("In progress").waitFor();
    page.getByText("In progress")
        .waitFor(
            new Locator.WaitForOptions()
                .setState(WaitForSelectorState.DETACHED)
                .setTimeout(180_000));
    assertThat(row("volumes", BLOG.claim()).locator("td").nth(1).innerText()).isEqualTo(target);
  }

  @Test
  @Order(7)
  void removesANodeAfterTheApproverHasAcceptedTheLoss() throws IOException {
    String node = BLOG.node();
    open("/change");
    Locator editor = page.locator("textarea[name='files.cluster.yaml']");
    editor.fill(editor.inputValue().replaceFirst("(?m)^  " + node + ":.*\n(    .*\n)*", ""));
    page.locator("form:has(textarea) select[name=volumes]").selectOption("abandon");
    button(page, "Save and plan").click();
    assertThat(plan()).contains("This data is lost", "Accept the loss of " + BLOG.claim());
    browser.inspect(page, "volume-abandoned");
    page.getByLabel("Accept the loss of").check();
    approve("Succeeded");
    assertThat(CLUSTER.kubectl("get nodes -o name")).doesNotContain(node + ".");
  }
}
