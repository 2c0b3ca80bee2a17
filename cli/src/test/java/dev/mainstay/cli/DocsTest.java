package dev.mainstay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.KubernetesVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The links and commands in the README and the manual. */
final class DocsTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Pattern LINK = Pattern.compile("]\\(([^)\\s#]*)(?:#([^)\\s]+))?\\)");
  private static final Pattern HEADING = Pattern.compile("^#+ (.*)$", Pattern.MULTILINE);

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
        if (line.matches(".*([.][.][.]|[\\[<]).*") || !line.matches("[a-z-].*")) {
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

  /** As GitHub makes them of headings. */
  private static List<String> anchors(Path page) throws IOException {
    return HEADING
        .matcher(Files.readString(page))
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^\\p{L}\\p{N}_ -]", "").strip().replace(' ', '-'))
        .toList();
  }

  @Test
  void linksLeadToPagesAndHeadingsThatAreThere() throws IOException {
    List<String> broken = new ArrayList<>();
    int links = 0;
    for (Path page : pages()) {
      Matcher link = LINK.matcher(Files.readString(page));
      while (link.find()) {
        String path = link.group(1);
        if (path.startsWith("http")) {
          continue;
        }
        links++;
        Path target = path.isEmpty() ? page : page.resolveSibling(path).normalize();
        String anchor = link.group(2);
        if (!Files.exists(target) || (anchor != null && !anchors(target).contains(anchor))) {
          broken.add(ROOT.relativize(page) + ": " + link.group());
        }
      }
    }
    assertThat(links).isPositive();
    assertThat(broken).isEmpty();
  }
}
