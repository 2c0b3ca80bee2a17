package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.SimpleFileServer;
import dev.mainstay.e2e.Program.Result;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hosts download their artifacts from a web server: one with curl, one with wget. */
@Tag("long")
final class MirrorE2E {
  private static final Cluster CLUSTER = new Cluster("mirror", Program.here());

  @BeforeEach
  @AfterEach
  void removeHosts() {
    CLUSTER.down();
  }

  @Test
  void aClusterIsMadeOfWhatTheMirrorHas(@TempDir Path folder) throws IOException {
    CLUSTER.playground.up(
        PlaygroundSpec.DEFAULT
            .withMasters(1)
            .withWorkers(1)
            .withOptions(HostOptions.DEFAULT.withPackages("curl", "wget")),
        PlaygroundProgress.SILENT);
    CLUSTER.on("w1", "rm /usr/bin/curl");
    String here =
        CLUSTER.playground.hosts().getFirst().address().value().replaceFirst("\\d+$", "1");
    HttpServer server =
        SimpleFileServer.createFileServer(
            new InetSocketAddress(InetAddress.ofLiteral(here), 0),
            folder,
            SimpleFileServer.OutputLevel.NONE);
    server.start();
    try {
      Files.writeString(
          CLUSTER.playground.clusterFile(),
          "delivery: pull\nartifactMirror: http://ann:sesame@%s:%d\n"
              .formatted(here, server.getAddress().getPort()),
          StandardOpenOption.APPEND);
      Result empty = CLUSTER.mainstay("apply", "--yes");
      assertThat(empty.exit()).as(empty.toString()).isEqualTo(1);
      assertThat(empty.out() + empty.err())
          .contains("404", "mainstay bundle export")
          .doesNotContain("sesame");
      Result export = CLUSTER.program.run("bundle", "export", folder.toString());
      assertThat(export.exit()).as(export.toString()).isZero();
      CLUSTER.applyTwice();
      assertThat(CLUSTER.kubectl("-n kube-system get configmap mainstay -o yaml"))
          .contains("artifactMirror")
          .doesNotContain("sesame");
    } finally {
      server.stop(0);
    }
  }
}
