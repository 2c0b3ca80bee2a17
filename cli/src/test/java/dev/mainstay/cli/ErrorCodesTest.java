package dev.mainstay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cli.manual.ErrorCatalog;
import dev.mainstay.model.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Error codes are unique and stable, and docs/troubleshooting explains each of them. */
final class ErrorCodesTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Path PAGES = ROOT.resolve("docs/troubleshooting");

  private static final List<ErrorCode> CODES =
      ArchitectureTest.CLASSES.stream()
          .filter(type -> type.isEnum() && type.isAssignableTo(ErrorCode.class))
          .flatMap(type -> Stream.of(type.reflect().getEnumConstants()))
          .map(ErrorCode.class::cast)
          .toList();

  /** The Java sources and scripts of the product, with wrapped string literals joined. */
  private static Map<Path, String> sources() throws IOException {
    Map<Path, String> sources = new TreeMap<>();
    try (Stream<Path> modules = Files.walk(ROOT, 2)) {
      for (Path main :
          modules
              .filter(module ->
                  ROOT.relativize(module).getNameCount() == 1
                      || module.startsWith(ROOT.resolve("features")))
              .map(module -> module.resolve("src/main"))
              .filter(Files::isDirectory)
              .toList()) {
        try (Stream<Path> files = Files.walk(main)) {
          for (Path file :
              files.filter(path -> path.toString().matches(".*[.](java|sh)")).toList()) {
            sources.put(file, Files.readString(file).replaceAll("\"\\s*\\+\\s*\"", ""));
          }
        }
      }
    }
    return sources;
  }

  @Test
  void codesAreUnique() {
    assertThat(CODES).extracting(ErrorCode::id).doesNotHaveDuplicates();
  }

  /** {@code -Dgolden=update} rewrites the pages. */
  @Test
  void theCatalogShowsTheMessagesOfEveryCode() throws IOException {
    ErrorCatalog catalog =
        new ErrorCatalog(
            List.copyOf(sources().keySet()),
            Path.of("src/test/resources/error-catalog.txt"),
            PAGES.resolve("README.md"));

    assertThat(catalog.listedCodes())
        .as("a code is never renamed or removed")
        .isSubsetOf(CODES.stream().map(ErrorCode::id).toList());
    catalog.pages(CODES).forEach((name, text) -> Golden.check(PAGES.resolve(name), text));
    assertThat(CODES)
        .filteredOn(code -> !catalog.explains(code))
        .as("no message was found for these constants, so they need a Javadoc comment")
        .isEmpty();
  }

  @Test
  void everyCodeIsReportedSomewhere() throws IOException {
    Set<String> used =
        sources().entrySet().stream()
            .flatMap(source ->
                Pattern.compile(
                        source.getKey().toString().endsWith("Error.java")
                            ? "(?!)"
                            : source.getKey().toString().endsWith(".sh")
                                ? "\\b[a-z]+(-[a-z]+)+"
                                : "\\b[A-Z_0-9]{4,}\\b")
                    .matcher(source.getValue())
                    .results())
            .map(word -> word.group().toUpperCase(Locale.ROOT).replace('-', '_'))
            .collect(Collectors.toSet());

    assertThat(CODES).extracting(ErrorCode::name).isSubsetOf(used);
  }

  /** A command in plain text would lack the user's program path and cluster file. */
  @Test
  void suggestedCommandsAreValues() throws IOException {
    Pattern literal =
        Pattern.compile(
            "(?m)^(?!\\s*(#|/?\\*|//)).*\"[^\"\n"
                + "]*(?<![\\w/.#-]|# Written by )mainstay"
                + " (apply|plan|check|status|kubeconfig|connect|drill|certs|etcd|runs|reset|bundle|playground"
                + " [a-z]+|init)\\b.*");

    assertThat(
            sources().entrySet().stream()

                // scripts that stay on hosts, and the reference of keys, are not about one user's
                // command line.
                .filter(source -> !source.getKey().toString().matches(".*(/host/.*|Keys.java)"))
                .flatMap(source ->
                    literal
                        .matcher(source.getValue())
                        .results()
                        .map(line -> source.getKey().getFileName() + ": " + line.group().strip())))
        .isEmpty();
  }
}
