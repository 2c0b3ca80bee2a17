package dev.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.http.Route;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Imports, revisions and what a cluster file may refer to. */
final class ChangesIT {
  private static final String FILE = RunningServer.unreachableCluster("demo");

  @TempDir private Path directory = Path.of("");

  @Test
  void aClusterFileCannotReadTheFilesOfTheServer() throws IOException {
    Path own =
        Files.writeString(directory.resolve("own.yaml"), "server-only-node: not an address\n");
    try (RunningServer running = new RunningServer(directory)) {
      running.addCluster("demo");
      for (String path :
          List.of(
              own.toString(),
              "../../../own.yaml",
              "../../../../own.yaml",
              "~/own.yaml",
              "/.." + own,
              "../.mainstay/demo/known_hosts")) {
        for (String key :
            List.of(
                "workers: {from: 'PATH'}",
                "apiServer: {audit-policy-file: 'PATH'}",
                "host: {prepare: 'PATH'}",
                "host: {files: {/etc/x: 'PATH'}}",
                "addons: {web: {manifests: 'PATH'}}",
                "addons: {web: {chart: 'PATH'}}",
                "addons: {ingress: {values: 'PATH'}}",
                "network: {plugin: none, manifests: ['PATH']}",
                "containerd: {registries: {r.example: {ca: 'PATH'}}}")) {
          JsonNode result =
              running.api.post(
                  "/clusters/demo/validate",
                  "files",
                  Map.of("cluster.yaml", FILE + key.replace("PATH", path)));
          assertThat(result.path("isValid").asBoolean()).as(result.toString()).isFalse();
          assertThat(result.toString())
              .contains("does not exist", "cluster.yaml:6:")
              .doesNotContain("server-only-node", "workspaces");
        }
      }
      for (String host : List.of("get.helm.sh", "dl.k8s.io")) {
        String mirrored = FILE + "upstream: {mirrors: {" + host + ": 'https://127.0.0.1:1'}}";
        assertThat(
                running
                    .api
                    .fails(
                        "invalid-revision",
                        "POST",
                        "/clusters/demo/changes",
                        "files",
                        Map.of("cluster.yaml", mirrored))
                    .toString())
            .contains("--allow-mirror " + host + "=https://127.0.0.1:1");
      }
      Map<String, String> files =
          Map.of(
              "cluster.yaml", FILE + "host: {prepare: '" + own + "'}", own.toString(), "uploaded");
      assertThat(
              running
                  .api
                  .post("/clusters/demo/validate", "files", files)
                  .path("isValid")
                  .asBoolean())
          .isTrue();
      assertThat(own).content().startsWith("server-only-node");
    }
  }

  @Test
  void anImportTakesAllThatTheFileNamesAndNoSecretIsShownOrStoredInPlainText() throws IOException {
    Path home = directory.resolve("home");
    Files.createDirectories(home.resolve(".ssh"));
    String key = RunningServer.newSshKey();
    Files.writeString(home.resolve(".ssh/deploy"), key);
    Path project =
        Files.createDirectories(directory.resolve("project/objects/.git"))
            .resolve("../..")
            .normalize();
    Files.writeString(project.resolve("objects/a.yaml"), "kind: ConfigMap # a literal marker\n");
    Files.writeString(project.resolve("objects/.git/config"), "hidden");
    Files.writeString(project.resolve("objects/password"), "sesame-from-file\n");
    Files.writeString(
        Files.createDirectories(project.resolve(".mainstay/demo")).resolve("known_hosts"),
        "m1 ssh-ed25519 AAAA\n");
    Path file =
        Files.writeString(
            project.resolve("mine.yaml"),
            FILE.replace("port: 1", "port: 1, key: ~/.ssh/deploy")
                + """
                addons: {web: {manifests: objects}}
                containerd:
                  registries:
                    a.example: {username: ci, password: {file: objects/password}}
                    b.example: {username: ci, password: {env: NOT_SET}}
                """);
    StringBuilder shown = new StringBuilder();
    try (RunningServer running = new RunningServer(directory)) {
      assertThat(running.server.importCluster(file, home).warnings())
          .singleElement()
          .asString()
          .contains("NOT_SET");
      assertThat(running.api.get("/clusters/demo/revisions/1").path("files").propertyNames())
          .containsExactly("cluster.yaml", "objects/a.yaml");
      JsonNode secrets = running.api.get("/clusters/demo/secrets");
      assertThat(secrets.findValuesAsString("name"))
          .containsExactly("file:objects/password", "ssh-key:~/.ssh/deploy");
      assertThat(secrets.path("missing").toString()).isEqualTo("[\"env:NOT_SET\"]");
      assertThat(running.api.get("/clusters/demo/host-keys").findValuesAsString("node"))
          .containsExactly("m1");
      running.api.call(
          "PUT", "/clusters/demo/secrets", "name", "env:NOT_SET", "value", "sesame-from-api");
      running.api.fails(
          "invalid-request",
          "PUT",
          "/clusters/demo/secrets",
          "name",
          "ssh-key",
          "value",
          "sesame is no key");

      assertThat(running.server.importCluster(file, home).revision()).isEmpty();
      Files.writeString(file, "# changed\n", StandardOpenOption.APPEND);
      assertThat(running.server.importCluster(file, home).revision()).contains(2L);
      assertThat(running.api.get("/clusters/demo").path("revision").asInt())
          .as("a later import is only a proposal")
          .isEqualTo(1);

      for (String secret : List.of("objects/password", "~/.ssh/deploy")) {
        running.api.fails(
            "invalid-revision",
            "POST",
            "/clusters/demo/changes",
            "files",
            Map.of("cluster.yaml", FILE + "host: {files: {/tmp/x: '" + secret + "'}}"));
      }
      for (Route route : running.server.routes()) {
        String path =
            route
                .path()
                .replace("{cluster}", "demo")
                .replace("{number}", "1")
                .replaceAll("\\{\\w+}", "m1");
        if (route.method().equals("GET")) {
          shown.append(
              route.contract().isPresent()
                  ? running.api.send("GET", path, "").body()
                  : running.browser.get(path).body());
        }
      }
    }
    String[] values = {"sesame", key.lines().toList().get(2)};
    assertThat(shown.toString()).contains("a literal marker").doesNotContain(values);
    try (Stream<Path> stored = Files.walk(directory.resolve("data"))) {
      for (Path path : stored.filter(Files::isRegularFile).toList()) {
        assertThat(Files.readString(path, StandardCharsets.ISO_8859_1))
            .as(path.toString())
            .doesNotContain(values)
            .doesNotContain("a literal marker");
      }
    }
  }

  @Test
  void editsBecomeRevisionsAndTextStaysText() {
    String markup = "<img src=x onerror=alert(1)>";
    try (RunningServer running = new RunningServer(directory)) {
      running.addCluster("demo");
      ApiClient api = running.api;
      JsonNode error =
          api.fails(
              "invalid-revision",
              "POST",
              "/clusters/demo/changes",
              "files",
              Map.of("cluster.yaml", FILE + "wrokers: {}\n"));
      assertThat(error.at("/problems/0/where").asString()).isEqualTo("cluster.yaml:6:1");
      api.fails(
          "invalid-revision",
          "POST",
          "/clusters/demo/changes",
          "files",
          Map.of("cluster.yaml", RunningServer.unreachableCluster("other")));
      api.fails(
          "invalid-request",
          "POST",
          "/clusters/demo/changes",
          "base",
          1,
          "files",
          Map.of("a", "", "a/b", ""));
      api.fails(
          "invalid-request",
          "POST",
          "/clusters/demo/changes/add-node",
          "group",
          "masters",
          "name",
          "m1",
          "address",
          "192.0.2.1");
      api.fails(
          "invalid-revision",
          "POST",
          "/clusters/demo/changes/upgrade",
          "version",
          "1.37.2'}, x: {");
      api.fails("request-conflict", "POST", "/clusters/demo/changes", "base", 1, "current", 2);
      assertThat(api.get("/clusters/demo/revisions").path("revisions")).hasSize(1);

      JsonNode run =
          api.post(
              "/clusters/demo/changes",
              "base",
              1,
              "files",
              Map.of(markup, "</textarea>" + markup),
              "message",
              markup);
      assertThat(api.settled(run, "plan-failed").at("/run/message").asString())
          .contains("ssh-connection-refused");
      for (String page : List.of("change?revision=2", "change/2", "runs/1", "audit")) {
        assertThat(running.browser.get("/clusters/demo/" + page).body())
            .contains("&lt;img src=x")
            .doesNotContain(">" + markup, "\"" + markup, "." + markup + "\">");
      }
      api.post("/clusters/demo/changes/upgrade", "version", "1.37.2");
      assertThat(api.get("/clusters/demo/revisions/3/diff?from=1").at("/files/0/diff").toString())
          .contains("-kubernetes: 1.36.3", "+kubernetes: 1.37.2");
      assertThat(api.get("/clusters/demo").path("revision").asInt()).isEqualTo(1);

      JsonNode restore =
          api.post(
              "/clusters/demo/runs",
              "kind",
              "restore",
              "backup",
              directory.resolve("key").toString());
      assertThat(api.settled(restore, "plan-failed").at("/run/message").asString())
          .contains("the cluster has no backup named");
    }
  }

  @Test
  void anImportStoresOnlySelectedOutputsAndRestoresNothingThatWasDeleted() throws IOException {
    String outputs =
        "{\"masters\": {\"value\": {\"m1\": \"127.0.0.1\"}}, \"db\": {\"sensitive\": true,"
            + " \"value\": \"sesame\"}}";
    Files.writeString(directory.resolve("nodes.json"), outputs, StandardCharsets.UTF_16);
    Files.writeString(
        Files.createDirectories(directory.resolve(".ssh")).resolve("id_rsa"),
        RunningServer.newSshKey());
    Files.writeString(
        Files.createDirectories(directory.resolve(".mainstay/demo")).resolve("known_hosts"),
        "m1 ssh-ed25519 AAAA\n");
    Path file =
        Files.writeString(
            directory.resolve("cluster.yaml"), FILE.replace("m1: 127.0.0.1", "from: ./nodes.json"));
    try (RunningServer running = new RunningServer(directory)) {
      ApiClient api = running.api;
      running.server.importCluster(file, directory);
      assertThat(api.get("/clusters/demo/revisions/1").toString())
          .contains("127.0.0.1")
          .doesNotContain("sesame");
      JsonNode uploaded =
          api.post("/clusters/demo/validate", "base", 1, "files", Map.of("nodes.json", outputs));
      assertThat(uploaded.toString()).contains("\"isValid\":true", "\"revisions\":[1]");
      assertThat(api.get("/audit").findValuesAsString("action"))
          .contains("secret.import", "host-key.import");

      Files.writeString(file, "# a password\n", StandardOpenOption.APPEND);
      running.server.importCluster(file, directory);
      api.call("DELETE", "/clusters/demo/revisions/2?confirm=demo");
      api.call("DELETE", "/clusters/demo/secrets?name=ssh-key");
      api.call("DELETE", "/clusters/demo/host-keys/m1");
      assertThat(running.server.importCluster(file, directory).warnings()).hasSize(2);
      assertThat(api.get("/clusters/demo/revisions").path("revisions")).hasSize(1);
      assertThat(api.get("/clusters/demo/secrets").path("secrets")).isEmpty();
      assertThat(api.get("/clusters/demo/host-keys").path("hostKeys")).isEmpty();

      api.call("DELETE", "/clusters/demo?confirm=demo");
      running.server.importCluster(file, directory);
      api.fails("resource-not-found", "GET", "/clusters/demo");
      assertThat(running.server.importCluster(file, directory, true).secrets()).hasSize(1);
    }
  }
}
