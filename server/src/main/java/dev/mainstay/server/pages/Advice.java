package dev.mainstay.server.pages;

import dev.mainstay.model.SuggestedCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Rewrites a message for a page. The server stores messages as text, so each {@link
 * SuggestedCommand} is first read back from its backticks. It then becomes the {@link Control} that
 * does the same. If there is none, the text says that it needs the command line.
 */
public final class Advice {
  /** These are listed because messages also name the options of other programs. */
  private static final Set<String> OPTIONS_WITHOUT_CONTROL =
      Set.of(
          "--accept-loss",
          "--check",
          "--drain-timeout",
          "--fence",
          "--for",
          "--group",
          "--only",
          "--out",
          "--recipient",
          "--search",
          "--ssh-key",
          "--update-os",
          "--yes");

  /** A piece of a message. */
  public record Part(String text, boolean isCode, Optional<String> link) {
    private static Part plain(String text) {
      return new Part(text, false, Optional.empty());
    }
  }

  private Advice() {}

  /** A control is linked if {@code frame} has a cluster and its user may open the page. */
  public static List<Part> parts(String message, Frame frame) {
    List<String> pieces =
        Show.parts(
            message
                .replace("Run the same command again", "Try again")
                .replace("run the same command again", "try again"));
    List<Part> parts = new ArrayList<>();
    for (int i = 1; i < pieces.size(); i += 2) {
      parts.addAll(rewrite(pieces.get(i - 1), pieces.get(i), frame));
    }
    parts.add(Part.plain(pieces.getLast()));
    return parts;
  }

  private static List<Part> rewrite(String before, String code, Frame frame) {
    Optional<SuggestedCommand> command = SuggestedCommand.parse(code);
    List<String> words = List.of(code.split(" ", -1));
    Optional<Control> control =
        command.isPresent()
            ? Control.of(command.get())
            : frame.isAboutRebuild() ? Control.ofRebuildOption(words) : Control.ofOption(words);
    if (control.isEmpty()) {
      boolean isMainstay =
          command.isPresent() || OPTIONS_WITHOUT_CONTROL.contains(words.getFirst());
      return List.of(
          Part.plain(before),
          new Part(code, true, Optional.empty()),
          Part.plain(isMainstay ? " (needs the command line)" : ""));
    }
    Control.Place place = control.get().place();
    return List.of(
        Part.plain(withVerbForControl(before)),
        new Part(
            "“" + control.get().label() + "”",
            false,
            Optional.of(frame.base() + place.path())
                .filter(_ -> !frame.cluster().isEmpty() && frame.has(place.role()))),
        Part.plain(control.get().choice() + " on " + place.name()));
  }

  private static String withVerbForControl(String text) {
    int lastWord = text.lastIndexOf(' ', text.length() - 2) + 1;
    return switch (text.substring(lastWord)) {
      case "Run ", "Pass ", "Add " -> text.substring(0, lastWord) + "Use ";
      case "run ", "pass ", "add " -> text.substring(0, lastWord) + "use ";
      default -> text;
    };
  }
}
