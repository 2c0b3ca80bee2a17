package dev.mainstay.cluster.hosts.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DownloadUpstreamIT extends ScriptSandbox {
  private static final String SCRIPT = "hosts/delivery/download-upstream";
  private static final String SHOW =
      "; cd /var/lib/mainstay/artifacts; find . -type f -exec cat {} +";
  private static final String SERVER =
      """
      listen 127.0.0.1:8080 $'HTTP/1.0 200 OK\\r\\nContent-Length: 5\\r\\n\\r\\nlayer'
      """;

  @ParameterizedTest
  @CsvSource({"<layer>, <layer>", "<other>, failed"})
  void keepsAssembledPiecesOnlyIfTheirDigestMatches(String wanted, String expected)
      throws Exception {
    Result result =
        sandbox(
            SERVER
                + fed(
                    SCRIPT,
                    "literal PA==\nremote http://127.0.0.1:8080/blob Bearer secret\nliteral Pg==\n",
                    "file",
                    sha256(wanted) + ":7")
                + " || printf failed"
                + SHOW);
    assertThat(result.out()).as(result.err()).isEqualTo(expected);
    assertThat(result.err()).doesNotContain("secret");
  }

  @ParameterizedTest
  @CsvSource({"two, two", "six, failed"})
  void takesOnlyVerifiedFilesFromAnArchive(String wanted, String expected) throws Exception {
    Result result =
        sandbox(
            "cd /run; mkdir files; printf one > files/a; printf two > files/b; ln -s a files/c; tar"
                + " -czf all.tgz files; rm -r files\n"
                + fed(SCRIPT, "remote file:///run/all.tgz\n", "archive", sha256(wanted) + ":3")
                + " || printf failed; [ ! -e files ] || echo unpacked"
                + SHOW);
    assertThat(result.out()).as(result.err()).isEqualTo(expected);
  }

  @Test
  void aFullDiskIsNamedBeforeTheDownload() throws Exception {
    Result result =
        sandbox(
            "mkdir -p /var/lib/mainstay/artifacts; mount -t tmpfs -o size=1m sandbox"
                + " /var/lib/mainstay/artifacts\n"
                + fed(SCRIPT, "remote file:///dev/zero\n", "file", sha256("large") + ":3145728"));
    assertThat(result.err())
        .contains(
            "host-out-of-space",
            "the download needs 3 MiB, but /var/lib/mainstay/artifacts has 1 MiB free");
  }

  @Test
  void unknownFreeSpaceIsNotAFullDisk() throws Exception {
    Result result =
        sandbox(
            "ln -s /bin/false /usr/local/bin/df\n"
                + fed(SCRIPT, "literal PA==\n", "file", sha256("<") + ":1")
                + SHOW);
    assertThat(result.out()).as(result.err()).isEqualTo("<");
  }
}
