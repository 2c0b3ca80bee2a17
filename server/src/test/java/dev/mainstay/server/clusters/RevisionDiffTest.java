package dev.mainstay.server.clusters;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RevisionDiffTest {
  private static List<String> diff(byte[] before, byte[] after) {
    return RevisionDiff.between(
            FileSet.of(Map.of("file", before)), FileSet.of(Map.of("file", after)))
        .getFirst()
        .diff();
  }

  @Test
  void showsAScriptWhateverBytesItContains() {
    assertThat(
            diff(new byte[0], "# café\rhidden\0\nreboot\n".getBytes(StandardCharsets.ISO_8859_1)))
        .contains("+# caf<0xE9><U+000D>hidden<U+0000>", "+reboot");
  }

  @Test
  void showsOnlyTheChangedLinesOfALongFile() {
    String text =
        IntStream.range(0, 50_000).mapToObj(i -> "line " + i + "\n").collect(Collectors.joining());
    assertThat(
            diff(
                text.getBytes(UTF_8),
                text.replace("line 7\n", "").replace("line 49000\n", "reboot\n").getBytes(UTF_8)))
        .filteredOn(line -> line.matches("[+-].*"))
        .containsExactly("-line 7", "-line 49000", "+reboot");
    assertThat(diff(new byte[0], text.getBytes(UTF_8))).hasSize(50_001);
  }
}
