package dev.mainstay.cluster.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.logs.SecretPatterns;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Secret;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ArchiveTest {
  private static final String FILE =
      """
      name: demo
      kubernetes: 1.36.8
      masters: {m1: 192.0.2.1}
      artifactMirror: https://ci:planted01@mirror.example.com
      upstream: {mirrors: {dl.k8s.io: {url: "https://example.com", username: ci, password: planted02}}}
      containerd: {proxy: {url: "http://ci:planted03@proxy.example.com:3128"}}
      workers:
        w1: {address: 192.0.2.2, containerd: {registries: {example.com: {username: ci, password: {env: SET}, clientCert: s3, clientKey: {env: KEY}}}}}
      etcd:
        backup:
          recipient: age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p
          s3: {url: "https://s3.example.com/bucket", accessKey: planted05, secretKey: {file: s3}}
      failover: {fence: {script: s3, env: {A: planted07, B: {env: UNSET}, PORT: "1"}}}
      addons:
        web:
          {chart: web, repo: "https://example.com", version: 1.2.0, username: ci, password: planted08, secretValues: {a: planted09},
           images: [{image: "example.com/web:1", username: ci, password: planted10}]}
      apiServer: {token-auth-file: tokens}
      host: {files: {/etc/private: {source: private, mode: "600"}}}
      """;

  private static byte[] bytes(Archive archive) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    archive.writeTo(out);
    return out.toByteArray();
  }

  private static String firstFile(Archive archive) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(bytes(archive)))) {
      zip.getNextEntry();
      return new String(zip.readAllBytes(), UTF_8);
    }
  }

  @Test
  void everyKindOfSecretInAClusterFileIsRemoved(@TempDir Path folder) throws IOException {
    Files.writeString(folder.resolve("s3"), "planted06\n");
    Files.writeString(folder.resolve("tokens"), "planted11,alice,1\nhunter,bob,2\n");
    Files.writeString(folder.resolve("private"), "key = planted12\n");
    ClusterFile.Decoded decoded =
        ClusterFile.read(Files.writeString(folder.resolve("cluster.yaml"), FILE), folder);
    KnownSecrets secrets =
        new KnownSecrets(
            decoded.spec().orElseThrow(() -> new AssertionError(decoded.problems())),
            Map.of("SET", "planted04", "KEY", "planted14\nplanted15"),
            List.of(Secret.of("planted13")));
    Archive archive = new Archive(100_000, secrets.redactor());
    archive.add(
        "log",
        IntStream.rangeClosed(1, 15)
                .mapToObj("m1 saw planted%02d\n"::formatted)
                .collect(Collectors.joining())
            + "m1 saw hunter\nm1 saw "
            + Base64.getEncoder().encodeToString("ci:planted04".getBytes(UTF_8)),
        100_000);
    assertThat(firstFile(archive)).isEqualTo("m1 saw ***\n".repeat(17));
    assertThat(secrets.warnings()).map(Problem::where).containsExactly("failover.fence.env");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "join with <abcdef.0123456789abcdef> failed",
        "Bearer <eyJhbGciOi.eyJpc3Mi.c2ln>",
        "<AGE-SECRET-KEY-1QQQQ>",
        "--certificate-key <0123abcd> x",
        "https://<ci:pw>@example.com",
        "{\"password\":\"<two words>\",\"a\":1}",
        "\"err=\\\"token=<abc>\\\"\"",
        "secret: <Hunter2>",
        "<-----BEGIN EC PRIVATE KEY-----\\nMHcC>",
        "<MIIEvQIBADANBgkqhkiG9w0BAQEFAASCBKcwggSjAgEAAoIBAQC7VJTUt9Us8cKj>",
        "bash[7]: <k3j2h4g5f6d7s8a9q0w1e2r3t4y5u6i7o8p9z0xCv1b2>",
        "\"ExecSync cmd from runtime service failed\" containerID=\"ab\""
            + " cmd=<[\"mysql\",\"-phunter\"]>",
        "{\"msg\":\"ExecSync cmd from runtime service failed\",\"cmd\":<[\"sh\",\"[ -f a ] && b"
            + " hunter...>",
        "output=\"command timed out: <\\\"redis-cli -a hunter ping\\\"> timed out after 1s\"",
        "Warning Unhealthy pod/db Liveness probe failed: command <\"mysql -phunter\"> timed out",
        "Readiness probe failed: command timed out: <\"sh -c login hunter...>",
        "\"PreStop hook failed\" err=\"command <'sh -c echo 'a' hunter'> exited with 1: \""
            + " pod=\"a/b\"",
        "\"Exec lifecycle hook for Container in Pod failed\" execCommand=<[\"a\",\"hunter\"]>"
            + " containerName=\"db\"",
        "Exec lifecycle hook (<[a hunter]>) for Container \"db\" failed",
        "\"HTTP-Probe\" path=\"/\" headers=<[{\"name\":\"X-Key\",\"value\":\"hunter\"}]>",
        "container &Container{Name:db,Image:db:1,<Command:[a hunter],Env:[]EnvVar{},>} start failed"
            + " in pod b: ErrImagePull",
        "ExecSync for \\\"ab\\\" with command <[a hunter] and timeout 1 (s)>",
        "exec: <\"mysql -phunter\">: executable file not found in $PATH",
        "exec: \"mysql\": executable file not found in $PATH",
        "\"command failed\" err=\"unknown command \\\"x\\\" for kubelet\"",
        "invalid bearer token: token has expired",
        "--token-auth-file=/etc/kubernetes/pki/apiserver/some/longer/path --client-cert-auth=true",
        "podStartSLOdurationInSeconds=3.2"
      })
  void onlyWhatLooksLikeASecretIsMasked(String marked) {
    assertThat(SecretPatterns.mask(marked.replaceAll("[<>]", "")))
        .isEqualTo(marked.replaceAll("<.*>", "***"));
  }

  @Test
  void theNewestLinesAreKeptWithinTheLimit() throws IOException {
    Archive archive = new Archive(20_000, line -> line);
    String log =
        new Random(1)
            .longs(5000)
            .mapToObj(number -> Long.toString(number, 36) + "\n")
            .collect(Collectors.joining());
    for (int i = 0; i < 100; i++) {
      archive.add("log" + i, log + "newest", 5000);
    }
    assertThat(bytes(archive).length).isLessThan(20_000);
    assertThat(firstFile(archive)).startsWith(Archive.NOTICE).endsWith("newest\n");
  }
}
