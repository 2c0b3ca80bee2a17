package dev.mainstay.model.yaml;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class YamlEditsTest {
  private static String added(String text) {
    return YamlEdits.add(text, "workers", "w2", "10.0.0.2").orElse("refused");
  }

  @Test
  void addsAnEntryInTheStyleOfItsMapping() {
    assertThat(added("workers:\n    w1: # 😀\n      address: a # last\n\n# next\nssh: {}\n"))
        .isEqualTo(
            """
            workers:
                w1: # 😀
                  address: a # last
                w2: 10.0.0.2

            # next
            ssh: {}
            """);
    assertThat(added("workers: {w1: a, } # all\n"))
        .isEqualTo("workers: {w1: a, w2: 10.0.0.2, } # all\n");
    assertThat(added("workers: {}")).isEqualTo("workers: {w2: 10.0.0.2}");
    assertThat(added("workers: # none\r\nname: a\r\n"))
        .isEqualTo("workers: # none\r\n  w2: 10.0.0.2\r\nname: a\r\n");
    assertThat(added("name: a")).isEqualTo("name: a\nworkers:\n  w2: 10.0.0.2\n");
    assertThat(added("x: &x a\nworkers:\n  w1: *x\n")).endsWith("  w1: *x\n  w2: 10.0.0.2\n");
  }

  @Test
  void refusesWhatItCannotEditSafely() {
    for (String text : List.of("workers: {w2: a}", "workers: [a]", "{name: a}", "workers: [")) {
      assertThat(added(text)).as(text).isEqualTo("refused");
    }
    assertThat(YamlEdits.set("a: &shared 1\nb: *shared\n", List.of("b"), "2")).isEmpty();
  }

  @Test
  void aValueStaysOneScalar() {
    assertThat(YamlEdits.set("m: {m1: \"old\"} # kept\n", List.of("m", "m1"), "fd00::1', b: 'c"))
        .contains("m: {m1: 'fd00::1'', b: ''c'} # kept\n");
  }
}
