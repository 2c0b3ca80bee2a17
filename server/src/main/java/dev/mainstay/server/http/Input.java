package dev.mainstay.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.server.storage.Documents;
import dev.mainstay.server.storage.Words;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** The fields of a request, from JSON or from a form. Invalid values throw {@link Rejected}. */
public final class Input {
  private static final int LONGEST_LINE = 500;

  private final Map<String, List<String>> values;

  private Input(Map<String, List<String>> values) {
    this.values = values;
  }

  /** Parses a query string or a form body. */
  static Input ofForm(String encoded) {
    Map<String, List<String>> values = new LinkedHashMap<>();
    try {
      for (String pair : encoded.split("&", -1)) {
        String[] parts = pair.split("=", 2);
        if (parts.length == 2) {
          // Browsers send every line break of a text area as CRLF.
          String value = URLDecoder.decode(parts[1], UTF_8).replace("\r\n", "\n");
          values
              .computeIfAbsent(URLDecoder.decode(parts[0], UTF_8), _ -> new ArrayList<>())
              .add(value);
        }
      }
    } catch (IllegalArgumentException malformed) {
      throw Rejected.invalid(
          "the request has an invalid percent-encoding", "Encode the values as a URL query.");
    }
    return new Input(values);
  }

  /** Parses a JSON object that may have only the given {@code fields}. */
  static Input ofJson(String text, List<Field> fields) {
    JsonNode object;
    try {
      object = Documents.read(text.isBlank() ? "{}" : text, JsonNode.class);
    } catch (JacksonException malformed) {
      // The parser's message quotes the body, which may be a secret.
      throw Rejected.invalid("the body is not valid JSON", "Send a JSON object.");
    }
    if (!object.isObject()) {
      throw Rejected.invalid("the body is not a JSON object", "Send a JSON object.");
    }
    Map<String, List<String>> values = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> member : object.properties()) {
      Field field = declared(member.getKey(), fields);
      JsonNode value = member.getValue();
      if (!hasType(value, field.type())) {
        throw Rejected.invalid(
            field.name() + " has the wrong JSON type",
            "See /api/openapi.json for the type of each field.");
      }
      if (value.isObject()) {
        value.forEachEntry(
            (key, item) -> values.put(field.name() + "." + key, List.of(item.asString())));
      } else {
        values.put(
            field.name(),
            value.isArray()
                ? value.valueStream().map(JsonNode::asString).toList()
                : List.of(value.asString()));
      }
    }
    return new Input(values);
  }

  private static Field declared(String name, List<Field> fields) {
    return fields.stream()
        .filter(field -> field.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            Rejected.invalid(
                "\"" + name + "\" is not a field of this request",
                fields.isEmpty()
                    ? "Send an empty body."
                    : "The fields are: "
                        + fields.stream().map(Field::name).collect(Collectors.joining(", "))
                        + "."));
  }

  private static boolean hasType(JsonNode value, Field.Type type) {
    return switch (type) {
      case TEXT -> value.isString();
      case NUMBER -> value.isIntegralNumber();
      case FLAG -> value.isBoolean();
      case LIST -> value.isArray() && value.valueStream().allMatch(JsonNode::isString);
      case MAP -> value.isObject() && value.valueStream().allMatch(JsonNode::isString);
    };
  }

  /** Whether the field was sent, even with a blank value. */
  public boolean has(String name) {
    return values.containsKey(name);
  }

  /** The value exactly as it was sent; empty if the field is missing. */
  public String verbatim(String name) {
    return values.getOrDefault(name, List.of()).stream().findFirst().orElse("");
  }

  /** One line without surrounding whitespace; empty if the field is missing or blank. */
  public Optional<String> optional(String name) {
    return Optional.of(line(name, verbatim(name))).filter(text -> !text.isEmpty());
  }

  public String text(String name) {
    return optional(name)
        .orElseThrow(() -> Rejected.invalid(name + " is missing", "Enter a value for it."));
  }

  public Optional<Long> number(String name) {
    return optional(name)
        .map(text -> {
          if (!text.matches("[0-9]{1,15}")) {
            throw Rejected.invalid(name + " is not a whole number", "Use digits only.");
          }
          return Long.parseLong(text);
        });
  }

  /** A number from 1 to {@code largest}, or {@code standard} if the field is missing. */
  public long number(String name, long standard, long largest) {
    long number = number(name).orElse(standard);
    if (number < 1 || number > largest) {
      throw Rejected.invalid(
          name + " must be from 1 to " + largest, "Choose a number in that range.");
    }
    return number;
  }

  public boolean flag(String name) {
    return verbatim(name).equals("true");
  }

  public <E extends Enum<E>> E choice(String name, Class<E> type) {
    return choice(name, text(name), type);
  }

  public <E extends Enum<E>> Optional<E> optionalChoice(String name, Class<E> type) {
    return optional(name).map(word -> choice(name, word, type));
  }

  public <E extends Enum<E>> List<E> choices(String name, Class<E> type) {
    return list(name).stream().map(word -> choice(name, word, type)).toList();
  }

  private static <E extends Enum<E>> E choice(String name, String word, Class<E> type) {
    return Words.parse(type, word)
        .orElseThrow(() ->
            Rejected.invalid(
                name + ": \"" + word + "\" is not a valid value",
                "Use one of: " + String.join(", ", Words.all(type)) + "."));
  }

  /** The distinct lines that are not blank. */
  public List<String> list(String name) {
    return values.getOrDefault(name, List.of()).stream()
        .map(text -> line(name, text))
        .filter(text -> !text.isEmpty())
        .distinct()
        .toList();
  }

  /** The parts of a value that whitespace or commas separate. */
  public List<String> words(String name) {
    return Stream.of(verbatim(name).split("[\\s,]+", -1))
        .filter(word -> !word.isEmpty())
        .map(word -> line(name, word))
        .toList();
  }

  /** The entries of a map, exactly as they were sent. */
  public Map<String, String> map(String name) {
    Map<String, String> entries = new TreeMap<>();
    values.keySet().stream()
        .filter(key -> key.startsWith(name + "."))
        .forEach(key -> entries.put(key.substring(name.length() + 1), verbatim(key)));
    return entries;
  }

  private static String line(String name, String value) {
    String text = value.strip();
    if (text.length() > LONGEST_LINE || text.chars().anyMatch(Character::isISOControl)) {
      throw Rejected.invalid(
          name + " is too long or contains a control character",
          "Use one line of at most " + LONGEST_LINE + " characters.");
    }
    return text;
  }
}
