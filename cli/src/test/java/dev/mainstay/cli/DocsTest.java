package dev.mainstay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.KubernetesVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The links and commands in the README and the manual. */
final class DocsTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Pattern FILE_LINK = Pattern.compile("]\\(([^)\\s#:]+)(?<![.]md)\\)");

  private static List<Path> pages() throws IOException {
    List<Path> pages = new ArrayList<>(List.of(ROOT.resolve("README.md")));
    Stream.of("CONTRIBUTING.md", "CHANGELOG.md", "SECURITY.md", "STYLE.md")
        .map(ROOT::resolve)
        .forEach(pages::add);
    for (String folder : List.of("docs", "bench", "examples")) {
      try (Stream<Path> all = Files.walk(ROOT.resolve(folder))) {
        all.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
      }
    }
    return pages;
  }

  /** Command lines of Mainstay in code, up to what the shell makes of the rest. */
  private static final Pattern COMMAND =
      Pattern.compile("(?m)(?:^(?:sudo )?(?:\\./)?|`(?:\\./)?)mainstay ([^`|#>;&\\n]+)");

  @Test
  void commandsAndOptionsAreThereAsWritten() throws IOException {
    List<String> wrong = new ArrayList<>();
    int commands = 0;
    for (Path page : pages()) {
      Matcher command = COMMAND.matcher(Files.readString(page).replaceAll("\\\\\n *", ""));
      while (command.find()) {
        String line = command.group(1).strip();
        if (line.matches(".*([.][.][.]|[\\[<…]).*") || !line.matches("[a-z-].*")) {
          continue; // a pattern of some, or a sentence
        }
        commands++;
        try {
          Main.parse(
              Captured.in(ROOT).session(), List.of(line.replaceAll("['\"]", "").split(" +", -1)));
        } catch (CommandLine.UnmatchedArgumentException unknown) {
          wrong.add(ROOT.relativize(page) + ": " + line + ": " + unknown.getMessage());
        } catch (CommandLine.ParameterException incomplete) {
          // the name of a command in a sentence
        }
      }
    }
    assertThat(commands).isGreaterThan(100);
    assertThat(wrong).isEmpty();
  }

  @Test
  void theReadmeAndInitUseTheDefaultKubernetesVersion() {
    for (String file :
        List.of(
            "README.md", "operations/src/main/resources/dev/mainstay/operations/cluster.yaml")) {
      assertThat(ROOT.resolve(file))
          .content()
          .containsPattern("\nkubernetes: " + KubernetesVersion.DEFAULT + "\\s");
    }
  }

  @Test
  void theNavigationListsEveryPage() throws IOException {
    assertThat(
            Pattern.compile("\\S+[.]md")
                .matcher(Files.readString(ROOT.resolve("mkdocs.yml")))
                .results()
                .map(match -> ROOT.resolve(match.group())))
        .containsExactlyInAnyOrderElementsOf(pages());
  }

  /** The site's generator checks only the links to pages. */
  @Test
  void linkedImagesAndFilesExist() throws IOException {
    for (Path page : pages()) {
      FILE_LINK
          .matcher(Files.readString(page))
          .results()
          .forEach(link -> assertThat(page.resolveSibling(link.group(1))).exists());
    }
  }
}
