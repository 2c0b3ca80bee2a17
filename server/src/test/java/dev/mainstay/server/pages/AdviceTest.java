package dev.mainstay.server.pages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.http.Calls;
import dev.mainstay.server.http.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class AdviceTest {
  private static String shown(String message, Role role) {
    return Advice.parts(message, Frame.of(Calls.of("ann", role, 0))).stream()
        .map(part -> part.text() + part.link().map(" <%s>"::formatted).orElse(""))
        .collect(Collectors.joining());
  }

  @Test
  void aCommandBecomesAButtonWithALinkForThoseWhoMayUseIt() {
    String message = "Run `mainstay apply --replace m2`, then run the same command again.";
    assertThat(shown(message, Role.PLANNER))
        .isEqualTo(
            "Use “Plan the replacement” </clusters/demo/nodes/m2#actions> on the page of m2, then"
                + " try again.");
    assertThat(shown(message, Role.VIEWER)).contains("Plan the replacement").doesNotContain("<");
  }

  @Test
  void onlyMainstaysOtherCommandsNeedTheCommandLine() {
    assertThat(shown("Run `mainstay fence w1`.", Role.ADMIN))
        .isEqualTo("Run mainstay fence w1 (needs the command line).");
    assertThat(shown("Run `docker build` with `--platform`.", Role.ADMIN))
        .isEqualTo("Run docker build with --platform.");
  }

  @Test
  void everyControlExistsInATemplate() throws IOException {
    StringBuilder templates = new StringBuilder();
    try (Stream<Path> files = Files.walk(Path.of("src/main/jte"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        templates.append(Files.readString(file));
      }
    }
    assertThat(Advice.CONTROLS)
        .map(Advice.Control::label)
        .allMatch(label -> Pattern.compile("[\">]" + label + "[\"<]").matcher(templates).find());
  }
}
