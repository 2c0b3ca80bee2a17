package dev.mainstay.ssh.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One line of an ssh_config file.
 *
 * @param keyword in lower case
 * @param arguments without quotes, escapes and a trailing comment
 * @param rest all text after the keyword, which is how ProxyCommand is read
 * @param included the lines of each file that an Include names
 */
record Directive(
    String keyword, List<String> arguments, String rest, List<List<Directive>> included) {
  private static final Pattern LINE =
      Pattern.compile("\\s*([^\\s=#][^\\s=]*)\\s*=?\\s*(.*?)\\s*", Pattern.DOTALL);

  /** Empty for a blank line, a comment or a keyword without arguments. */
  static Optional<Directive> parse(String line) {
    Matcher parts = LINE.matcher(line);
    if (!parts.matches()) {
      return Optional.empty();
    }
    String keyword = parts.group(1).toLowerCase(Locale.ROOT);
    return Optional.of(new Directive(keyword, split(parts.group(2)), parts.group(2), List.of()))
        .filter(directive -> !directive.arguments().isEmpty());
  }

  Directive including(List<List<Directive>> files) {
    return new Directive(keyword, arguments, rest, files);
  }

  private static List<String> split(String text) {
    List<String> words = new ArrayList<>();
    int at = 0;
    while (at < text.length() && text.charAt(at) != '#') {
      StringBuilder word = new StringBuilder();
      char quote = 0;
      for (; at < text.length() && (quote != 0 || !Character.isWhitespace(text.charAt(at))); at++) {
        char next = text.charAt(at);
        String escapable = quote == 0 ? "'\"\\ " : "'\"\\";
        if (next == '\\' && at + 1 < text.length() && escapable.indexOf(text.charAt(at + 1)) >= 0) {
          word.append(text.charAt(++at));
        } else if (quote == 0 && (next == '"' || next == '\'')) {
          quote = next;
        } else if (quote != 0 && next == quote) {
          quote = 0;
        } else {
          word.append(next);
        }
      }
      words.add(word.toString());
      while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
        at++;
      }
    }
    return words;
  }
}
