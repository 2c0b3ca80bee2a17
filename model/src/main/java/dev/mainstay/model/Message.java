package dev.mainstay.model;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Text for a person in which suggested commands remain values, so that each front end can show them
 * in the form that its user has to type.
 *
 * <pre>{@code Message.of("Run %s to replace it.", mainstay("apply --replace " + name))}</pre>
 *
 * <p>As a {@link CharSequence}, it is the text with every command in its plain form. String
 * concatenation therefore loses the commands as values; combine messages with {@link #of} or {@link
 * #join} instead.
 */
public final class Message implements CharSequence {
  public static final Message EMPTY = new Message(List.of());

  private static final Pattern PLACEHOLDER = Pattern.compile("%[-,+0-9.]*[a-z%]");

  private sealed interface Part {}

  private record Text(String text) implements Part {}

  private record Command(SuggestedCommand command) implements Part {}

  private final List<Part> parts;
  private final String plain;

  private Message(List<Part> parts) {
    this.parts = List.copyOf(parts);
    this.plain = render(SuggestedCommand::toString);
  }

  /** {@code text} itself if it is a message, otherwise a message without commands. */
  public static Message from(CharSequence text) {
    return text instanceof Message message
        ? message
        : new Message(List.of(new Text(text.toString())));
  }

  /**
   * Fills in {@code format} as {@link String#formatted} does. A value that is a {@link
   * SuggestedCommand} or another message keeps its commands.
   *
   * @throws IllegalArgumentException if the numbers of placeholders and values differ
   */
  public static Message of(String format, Object... values) {
    List<Part> parts = new ArrayList<>();
    Matcher placeholder = PLACEHOLDER.matcher(format);
    int end = 0;
    int used = 0;
    while (placeholder.find()) {
      parts.add(new Text(format.substring(end, placeholder.start())));
      end = placeholder.end();
      if (placeholder.group().equals("%%")) {
        parts.add(new Text("%"));
      } else if (used++ < values.length) {
        switch (values[used - 1]) {
          case SuggestedCommand command -> parts.add(new Command(command));
          case Message message -> parts.addAll(message.parts);
          case Object value -> parts.add(new Text(placeholder.group().formatted(value)));
        }
      }
    }
    if (used != values.length) {
      throw new IllegalArgumentException(values.length + " values for the format: " + format);
    }
    parts.add(new Text(format.substring(end)));
    return new Message(parts);
  }

  /** The messages that are not empty, with {@code separator} between them. */
  public static Message join(String separator, List<? extends CharSequence> messages) {
    List<Part> parts = new ArrayList<>();
    for (CharSequence message : messages) {
      if (!message.isEmpty()) {
        if (!parts.isEmpty()) {
          parts.add(new Text(separator));
        }
        parts.addAll(from(message).parts);
      }
    }
    return new Message(parts);
  }

  /** The layout of every error: what happened, the advice indented below it, and then the code. */
  public static Message report(CharSequence what, CharSequence advice, ErrorCode code) {
    return of("%s [%s]", join("\n    ", List.of(what, from(advice).indented())), code.id());
  }

  /** This message with every line after the first indented by four spaces. */
  public Message indented() {
    return new Message(
        parts.stream()
            .map(part ->
                part instanceof Text(var text) ? new Text(text.replace("\n", "\n    ")) : part)
            .toList());
  }

  /** The text, with each command in backticks and spelled by {@code spelling}. */
  public String render(Function<SuggestedCommand, String> spelling) {
    StringBuilder text = new StringBuilder();
    for (Part part : parts) {
      switch (part) {
        case Text(var words) -> text.append(words);
        case Command(var command) -> text.append('`').append(spelling.apply(command)).append('`');
      }
    }
    return text.toString();
  }

  @Override
  public int length() {
    return plain.length();
  }

  @Override
  public char charAt(int index) {
    return plain.charAt(index);
  }

  @Override
  public CharSequence subSequence(int start, int end) {
    return plain.subSequence(start, end);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Message message && plain.equals(message.plain);
  }

  @Override
  public int hashCode() {
    return plain.hashCode();
  }

  @Override
  public String toString() {
    return plain;
  }
}
