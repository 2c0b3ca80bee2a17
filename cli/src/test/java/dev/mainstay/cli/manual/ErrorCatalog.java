package dev.mainstay.cli.manual;

import dev.mainstay.model.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Renders the catalog of error codes in docs/troubleshooting. */
public final class ErrorCatalog {
  private static final String GENERATED =
      "<!-- Generated from the messages in the sources by ErrorCodesTest. -->";
  private static final Pattern HEADING = Pattern.compile("(?m)^## (.*)$");

  /** The page that has the entry of a code, and the anchor of its guide. */
  private record Place(String page, String guide) {}

  private static final Place UNLISTED = new Place("general", "check-the-clusters-health");

  private final Map<String, Place> places = new HashMap<>();
  private final Map<String, String> titles = new HashMap<>();
  private final Map<String, String> guides = new HashMap<>();
  private final ErrorMessages messages;

  /**
   * Reads the product's {@code sources}, the {@code layout} of the pages, and the page of guides.
   */
  public ErrorCatalog(List<Path> sources, Path layout, Path guidePage) throws IOException {
    messages = new ErrorMessages(sources);
    String page = "";
    for (String line : Files.readAllLines(layout)) {
      String[] fields = line.strip().split(" +", 2);
      if (line.startsWith(" ")) {
        places.put(fields[0], new Place(page, fields[1]));
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        page = fields[0];
        titles.put(page, fields[1]);
      }
    }
    HEADING
        .matcher(Files.readString(guidePage))
        .results()
        .map(match -> match.group(1))
        .forEach(title ->
            guides.put(
                title.toLowerCase(Locale.ROOT).replace(' ', '-').replaceAll("[^\\w-]", ""), title));
  }

  /** The codes that the layout lists. */
  public Set<String> listedCodes() {
    return places.keySet();
  }

  /** Whether the entry of the code says what has happened. */
  public boolean explains(ErrorCode code) {
    return messages.description(code).isPresent()
        || messages.of(code).stream().anyMatch(report -> !report.what().isEmpty());
  }

  /** The text of each page and of the index, by file name. */
  public Map<String, StringBuilder> pages(List<ErrorCode> codes) {
    StringBuilder index = new StringBuilder("# Error codes\n\n%s\n\n".formatted(GENERATED));
    Map<String, StringBuilder> pages = new TreeMap<>(Map.of("codes.md", index));
    for (ErrorCode code : codes.stream().sorted(Comparator.comparing(ErrorCode::id)).toList()) {
      Place place = places.getOrDefault(code.id(), UNLISTED);
      index.append("* [%1$s](%2$s.md#%1$s)\n".formatted(code.id(), place.page()));
      pages
          .computeIfAbsent(place.page() + ".md", _ -> introduction(place.page()))
          .append(entry(code, place.guide()));
    }
    return pages;
  }

  private StringBuilder introduction(String page) {
    return new StringBuilder(
        """
        # %s

        %s

        Each entry shows the messages of one [error code](codes.md), followed by their advice.
        `…` stands for a name, a value or other details. If there are several pieces of advice, follow the one that Mainstay printed.
        """
            .formatted(titles.get(page), GENERATED));
  }

  private String entry(ErrorCode code, String guide) {
    List<String> blocks = new ArrayList<>(List.of("## " + code.id()));
    messages.description(code).ifPresent(blocks::add);
    Map<String, Set<String>> adviceByMessage = new TreeMap<>();
    for (ErrorMessages.Report report : messages.of(code)) {
      adviceByMessage.computeIfAbsent(report.what(), _ -> new TreeSet<>()).add(report.advice());
    }
    // A message for any key also stands for the same message about a specific key.
    Set<String> all = Set.copyOf(adviceByMessage.keySet());
    adviceByMessage
        .keySet()
        .removeIf(what ->
            what.matches("\\w+: must be .*") && all.contains(what.replaceFirst("\\w+", "…")));
    if (adviceByMessage.size() > 1) {
      adviceByMessage.remove("");
    }
    Map<String, String> messagesByAdvice = new LinkedHashMap<>();
    adviceByMessage.forEach((what, advice) ->
        messagesByAdvice.merge(markdown(advice), what, (first, second) -> first + "\n" + second));
    messagesByAdvice.forEach((advice, what) -> {
      blocks.add(what.isEmpty() ? "" : "```text\n%s\n```".formatted(what));
      blocks.add(advice);
    });
    blocks.add(
        "Guide: [%s](README.md#%s)"
            .formatted(Objects.requireNonNull(guides.get(guide), guide), guide));
    return blocks.stream()
        .filter(block -> !block.isEmpty())
        .collect(Collectors.joining("\n\n", "\n", "\n"));
  }

  /** A paragraph, or a list of alternatives. Markup outside code spans is escaped. */
  private static String markdown(Set<String> advice) {
    List<String> items =
        advice.stream()
            .filter(text -> !text.isEmpty())
            .map(text -> text.replaceAll("[*\\[\\]](?=[^`]*(`[^`]*`[^`]*)*$)", "\\\\$0"))
            .toList();
    return items.size() > 1
        ? "Depending on the case, Mainstay advises one of these:\n\n* " + String.join("\n* ", items)
        : String.join("", items);
  }
}
