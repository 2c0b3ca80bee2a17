package dev.mainstay.cluster.diff;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.diff.FileDiff.Content;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.NodeName;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CompareFilesTest {
  private static final String PATH = "/etc/example.conf";

  private static HostFile file(String content) {
    return new HostFile(PATH, "644", content);
  }

  private static FileDiff diff(String node, HostFile before, HostFile after) {
    return CompareFiles.of(
            after.path(),
            new NodeName(node),
            FileVersion.of(before),
            FileVersion.of(after),
            Content.SHOWN)
        .orElseThrow();
  }

  private static FileDiff diff(HostFile before, HostFile after) {
    return diff("m1", before, after);
  }

  @Test
  void showsChangedLinesWithContext() {
    assertThat(diff(file("1\n2\n3\n4\n5\n"), file("1\n2\n3\n4\nfive\n")).lines())
        .containsExactly("@@ -2,4 +2,4 @@", " 2", " 3", " 4", "-5", "+five");
    assertThat(diff(HostFile.absent(PATH), file("a\n")).lines())
        .containsExactly("@@ -0,0 +1,1 @@", "+a");
    assertThat(diff(file("a"), file("a\n")).lines())
        .endsWith("-a", "\\ No newline at end of file", "+a");
    assertThat(diff(file("a\n"), HostFile.absent(PATH)).change())
        .isEqualTo(FileDiff.Change.DELETED);
    assertThat(diff(file("a\n"), new HostFile(PATH, "0600", "a\n")).content())
        .isEqualTo(Content.UNCHANGED);
  }

  @Test
  void hidesAFileThatIsPrivateBeforeOrAfterThePlan() {
    HostFile secret = new HostFile(PATH, "640", "hunter2\n");
    assertThat(
            List.of(
                diff(secret, file("a\n")),
                diff(file("a\n"), secret),
                diff(secret, HostFile.absent(PATH)),
                diff(file("a\n"), file("-----BEGIN EC PRIVATE KEY-----\nhunter2\n"))))
        .allSatisfy(diff -> {
          assertThat(diff.content()).isEqualTo(Content.SECRET);
          assertThat(diff.lines()).isEmpty();
        });
  }

  @Test
  void showsTheManifestsOfTheControlPlaneInAnyMode() {
    String path = "/etc/kubernetes/manifests/kube-apiserver.yaml";
    String flags =
        """
        - --token-auth-file=/etc/tokens
        - --authorization-mode=RBAC
        automountServiceAccountToken: false
        """;
    assertThat(diff(HostFile.absent(path), new HostFile(path, "600", flags)).lines())
        .containsAll(flags.lines().map("+"::concat).toList());
    assertThat(FileSecrets.isShownInAnyMode("/etc/kubernetes/manifests/own.yaml")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "url = \"https://ci:hunter2@example.com/v2\"",
        "http://hunter2@example.com",
        "http://ci:a@hunter2@example.com",
        "node.session.auth.password_in = hunter2",
        "  \"apiKey\": \"hunter2\",",
        "- --oidc-client-secret=hunter2",
        "  auth_pass hunter2",
        "  \"auth\": \"hunter2\"",
        "client-key-data: hunter2",
        "machine example.com login ci password hunter2",
        "psk=hunter2",
        "SECRET_KEY_BASE=hunter2",
        "- Bearer hunter2",
        "token: hunter2\r"
      })
  void masksCredentialsInChangedLinesAndInContext(String line) {
    FileDiff changed =
        diff(
            file(line + "\n" + line + "\n"),
            file(line + "\n" + line.replace("hunter2", "hunter3") + "\n"));

    assertThat(changed.lines().stream().skip(1))
        .hasSize(3)
        .allSatisfy(shown -> assertThat(shown).contains("***").doesNotContain("hunter"));
  }

  @Test
  void neverShowsBinaryContentOrControlCharacters() {
    assertThat(diff(file("a\n"), file("a\0b")).content()).isEqualTo(Content.BINARY);
    assertThat(
            diff(new HostFile(PATH, "644", "\u00ff\u00fe", HostFile.BYTES), file("a\n")).content())
        .isEqualTo(Content.BINARY);
    assertThat(diff(file("a\n"), file("a".repeat(FileVersion.MAX_BYTES + 1))).content())
        .isEqualTo(Content.LARGE);
    assertThat(diff(file("a\n"), file("\u001b[2J\tb\r\n")).lines())
        .endsWith("+<U+001B>[2J\tb<U+000D>");
  }

  @Test
  void mergesTheSameChangeOfHostsWhoseOtherLinesDiffer() {
    List<FileDiff> merged =
        FileDiff.merge(
            List.of(
                diff("m1", file("m1\nold\n"), file("m1\nnew\n")),
                diff("m2", file("m2\nolder\n"), file("m2\nnew\n")),
                diff("w1", file("w1\nmore\nold\n"), file("w1\nmore\nnew\n"))));

    assertThat(merged)
        .extracting(diff -> diff.nodes().toString())
        .containsExactly("[m1, w1]", "[m2]");
  }

  @Test
  void masksSecretVariablesAndTheirAnnotation() {
    String manifest =
        """
          mainstay.dev/additions: 'a
            hunter2'
        - name: AWS_SECRET_ACCESS_KEY
          value: hunter2
        - name: GOGC
          value: 50
        """;
    assertThat(diff(file(manifest), file("")).lines())
        .contains("-  value: ***", "-  value: 50")
        .noneMatch(line -> line.contains("hunter2"));
  }
}
