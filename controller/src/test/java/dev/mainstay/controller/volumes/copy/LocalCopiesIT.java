package dev.mainstay.controller.volumes.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.controller.linux.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The copy equals its volume, whatever has changed between the passes. */
@Tag("root")
class LocalCopiesIT {
  private static final String FILES =
      """
      mkdir -p a/deep b gone unreadable; echo a > a/deep/same; mkdir b/deep; echo b > b/deep/same; touch -r a/deep/same b/deep/same
      echo x > gone/file; echo secret > unreadable/file; chown -R 999:998 unreadable; chmod 000 unreadable
      for file in large shrinks grows linked; do head -c 3000000 /dev/urandom > $file; done
      ln linked hard; ln -s /missing symbolic; mkfifo pipe; truncate -s 1G holes; echo same > small
      echo odd > $'-a +%41 \\n\\xff'; chmod 4711 ./-a*
      perl -e '@text = qw(. user.color blue); syscall(`uname -m` =~ /x86/ ? 188 : 5, @text, 4, 0) == 0 or die $!'
      chown 26:27 .; chmod 2770 .
      """;

  private static final String FINGERPRINT =
      "tar --xattrs --xattrs-include='*' --numeric-owner --sort=name --exclude holes --pax-option"
          + " delete=atime,delete=ctime,exthdr.name=%d/x/%f -c . | sha256sum; stat -c '%s %y'"
          + " holes; [ $(du -k holes | cut -f1) -lt 1000 ]";

  @TempDir Path directory;

  static String sh(Path where, String script) {
    return Programs.output(
        Duration.ofMinutes(1),
        "",
        "bash",
        "-ec",
        "set -o pipefail; cd \"$0\"; " + script,
        where.toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "true",
        "touch -r large t; echo new | dd of=large bs=1 seek=2000000 conv=notrunc; touch -r t large;"
            + " rm t",
        "touch -r small t; echo diff > small; touch -r t small",
        "truncate -s 2000001 shrinks; echo more >> grows; echo end >> holes; chmod 600 large; chown"
            + " 5 large",
        "mv a c; mv b a; mv c b",
        "rm -r gone; echo file > gone; rm small; mkdir small; rm large; ln -s a large",
        "echo more >> hard; ln large second",
        "rm -r a; ln -s b a; echo more >> ./-a*; chmod 755 unreadable"
      })
  void theLastPassCopiesWhatHasChanged(String change) throws IOException {
    Path volume = Files.createDirectory(directory.resolve("volume"));
    sh(volume, FILES);
    CopySpace space = new CopySpace(directory.resolve("links"), _ -> new Reserve(0, 0));
    try (LocalCopies copies = new LocalCopies(space, Map.of("claim", volume))) {
      // Whatever is younger than the flush is copied again anyway.
      sh(volume, "sleep 0.05");
      copies.create(
          Flushes.flush(volume),
          work -> {
            sh(volume, change);
            work.accept(() -> {});
          });

      assertThat(sh(copies.path("claim"), FINGERPRINT)).isEqualTo(sh(volume, FINGERPRINT));
    }
    assertThat(directory.resolve(".backup")).isEmptyDirectory();
    assertThat(space.names()).isEmpty();
  }
}
