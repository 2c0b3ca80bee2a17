package dev.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.storage.Database;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FormsIT {
  private static final String BASE = "/clusters/demo";

  @Test
  void aRoleIsOnlyProposedAndTheDefaultDrillIsAccepted(@TempDir Path directory) {
    try (RunningServer running = new RunningServer(directory);
        Database database = Database.sqlite(directory.resolve("data/mainstay.db"))) {
      running.api.post(
          "/clusters", "files", Map.of("cluster.yaml", RunningServer.unreachableCluster("demo")));
      FormClient admin = running.browser;
      FormClient viewer = running.user("vera", "viewer", "demo");
      String roles = BASE + "/changes/kubernetes-roles";
      assertThat(admin.submit(roles, "viewers", "read only").body())
          .contains("not the name of a ClusterRole");
      assertThat(admin.submit(roles, "viewers", "view").headers().firstValue("Location"))
          .contains(BASE + "/runs/1");
      assertThat(admin.get(BASE + "/runs/1").body())
          .contains("ClusterRoleBinding", "mainstay:viewers");
      assertThat(viewer.get(BASE + "/access").body())
          .contains("No Kubernetes role is chosen")
          .doesNotContain(roles);
      database.update("UPDATE clusters SET revision = 2");
      assertThat(viewer.get(BASE + "/access").body()).contains("that group is <code>view</code>");
      assertThat(admin.get(BASE + "/access").body()).contains("<option selected>view<");

      String fault =
          admin.get(BASE + "/drills").body().replaceFirst("(?s).*<option selected>(.*?)<.*", "$1");
      assertThat(
              admin
                  .submit(
                      BASE + "/runs",
                      "kind",
                      "drill",
                      "fault",
                      fault,
                      "target",
                      "",
                      "duration",
                      "20s")
                  .statusCode())
          .isEqualTo(303);
    }
  }
}
