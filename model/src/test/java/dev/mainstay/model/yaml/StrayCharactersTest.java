package dev.mainstay.model.yaml;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterFile.Decoded;
import dev.mainstay.model.Problem;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StrayCharactersTest {
  private static final String GOOD =
      """
      name: demo
      kubernetes: 1.36.3
      ssh: {user: admin}
      masters:
        m1: 192.0.2.11
      containerd:
        registryMirrors:
          docker.io:
          - "https://mirror.example.com"
      """;

  private static Decoded decode(String text) {
    return ClusterFile.decode(text, Path.of("cluster.yaml"), Path.of("/home/ada"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "192.0.2.11 | 192.0.2.11\u00a0 | 5:17  unexpected character: no-break space (U+00A0)"
            + " instead of a space",
        "' m1: 192' | '\u00a0m1: 192' | 5:2  unexpected character: no-break space (U+00A0) instead"
            + " of a space",
        "'  m1: 192' | '\u00a0\u00a0m1: 192' | 5:1  unexpected character: no-break space (U+00A0)"
            + " instead of a space, here and in 1 more place",
        "'name: demo' | 'name:\u00a0demo' | 1:6  unexpected character: no-break space (U+00A0)"
            + " instead of a space",
        "'name: demo' | 'name: demo\u00a0# mine \u2013' | 1:11  unexpected character: no-break"
            + " space (U+00A0) instead of a space",
        "admin | admin\u00a0 | 3:18  unexpected character: no-break space (U+00A0) instead of a"
            + " space",
        "admin | admin\u200b | 3:18  unexpected character: zero width space (U+200B), which is"
            + " invisible",
        "'m1: 192' | 'm1: \u3000192' | 5:7  unexpected character: ideographic space (U+3000)"
            + " instead of a space",
        "'m1: 192' | 'm1\uff1a 192' | 5:5  unexpected character: fullwidth colon (U+FF1A) instead"
            + " of :",
        "' - \"' | ' - \u201c' | 9:7  unexpected character: left double quotation mark (U+201C)"
            + " instead of \"",
        "' - \"' | ' \u2013 \"' | 9:5  unexpected character: en dash (U+2013) instead of -"
      })
  void namesTheCharacterAndItsPlace(String good, String bad, String problem) {
    assertThat(GOOD).contains(good);
    Decoded decoded = decode(GOOD.replace(good, bad));
    assertThat(decoded.spec()).isEmpty();
    assertThat(decoded.problems().getFirst().toString()).startsWith("cluster.yaml:" + problem);
  }

  @Test
  void tellsOtherProblemsAsIfTheCharacterWereRight() {
    assertThat(decode(GOOD.replace("  m1: 192", "\u00a0 m1: 392")).problems())
        .extracting(Problem::what)
        .containsExactly(
            "unexpected character: no-break space (U+00A0) instead of a space",
            "masters.m1: \"392.0.2.11\" is not an IP address or a host name");
  }

  @Test
  void whereTheyDoNoHarmNothingIsSaid() {
    String harmless =
        "# \u201cDemo\u201d \u2013 the\u00a0first\n"
            + GOOD.replace("{user: admin}", "{key: 'my\u00a0keys/id'}");
    assertThat(decode(harmless).problems()).isEmpty();
    assertThat(decode(harmless.replace("m1: 192", "m1: 392")).problems()).hasSize(1);
  }

  @Test
  void noBreakSpacesAnywhereInPlaceOfSpacesAreNamed() {
    long seed = System.nanoTime();
    Random random = new Random(seed);
    for (int i = 0; i < 200; i++) {
      StringBuilder text = new StringBuilder(GOOD);
      int at = GOOD.indexOf(' ', random.nextInt(GOOD.lastIndexOf(' ')));
      text.setCharAt(at, '\u00a0');
      int line = (int) GOOD.substring(0, at).chars().filter(c -> c == '\n').count() + 1;
      int column = at - GOOD.lastIndexOf('\n', at);
      assertThat(decode(text.toString()).problems())
          .as("seed " + seed + ":\n" + text)
          .singleElement()
          .satisfies(
              only -> assertThat(only.where()).isEqualTo("cluster.yaml:" + line + ":" + column));
    }
  }
}
