package dev.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.clusters.Allowances;
import dev.mainstay.server.http.ErrorBody;
import dev.mainstay.server.http.Field;
import dev.mainstay.server.http.Route;
import dev.mainstay.server.storage.Words;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The OpenAPI document is generated from the routes. {@link ApiClient} holds the responses to it.
 */
final class OpenApiTest {
  private final ObjectNode document = JsonMapper.shared().createObjectNode();
  private final ObjectNode schemas = JsonMapper.shared().createObjectNode();
  private final Map<Class<?>, String> names = new HashMap<>();

  @Test
  void theDocumentDescribesEveryRouteOfTheApi(@TempDir Path directory) throws IOException {
    document.put("openapi", "3.1.0").putObject("info").put("title", "Mainstay").put("version", "1");
    document.putArray("security").addObject().putArray("token");
    ServerSettings settings =
        new ServerSettings(
            RunningServer.storage(directory, Optional.empty()),
            RunningServer.LOOPBACK,
            Optional.empty(),
            Optional.empty(),
            new Allowances(List.of(), Optional.empty()),
            Clock.systemUTC(),
            _ -> {});
    try (Server server = new Server(settings)) {
      server.routes().stream()
          .sorted(Comparator.comparing(Route::path))
          .forEach(route -> route.contract().ifPresent(contract -> add(route, contract)));
    }
    ObjectNode components = document.putObject("components");
    components
        .putObject("securitySchemes")
        .putObject("token")
        .put("type", "http")
        .put("scheme", "bearer");
    content(
        components
            .putObject("responses")
            .putObject("Error")
            .put("description", "The request failed."),
        "application/json",
        schema(ErrorBody.class));
    components.set("schemas", schemas);
    Golden.check(
        Path.of("src/main/resources/dev/mainstay/server/pages/openapi.json"),
        document.toPrettyString() + "\n");
  }

  private void add(Route route, Route.Contract contract) {
    ObjectNode operation =
        document
            .withObjectProperty("paths")
            .withObjectProperty(route.path())
            .putObject(route.method().toLowerCase(Locale.ROOT));
    operation
        .put("summary", contract.summary())
        .put("description", "Access: " + Words.of(route.access()) + ".");
    Pattern.compile("\\{(\\w+)}")
        .matcher(route.path())
        .results()
        .forEach(match ->
            parameter(
                operation,
                Field.required(
                    match.group(1),
                    match.group(1).equals("number") ? Field.Type.NUMBER : Field.Type.TEXT,
                    ""),
                "path"));
    if (route.method().matches("GET|DELETE")) {
      contract.fields().forEach(field -> parameter(operation, field, "query"));
    } else if (!contract.fields().isEmpty()) {
      ObjectNode body = type("object").put("additionalProperties", false);
      for (Field field : contract.fields()) {
        body.withObjectProperty("properties").set(field.name(), schema(field));
        if (field.isRequired()) {
          body.withArrayProperty("required").add(field.name());
        }
      }
      content(operation.putObject("requestBody"), "application/json", body);
    }
    ObjectNode responses = operation.putObject("responses");
    content(
        responses.putObject("200").put("description", "The result."),
        contract.result() == String.class
            ? "text/plain"
            : contract.result() == byte[].class ? "application/octet-stream" : "application/json",
        schema(contract.result()));
    responses.putObject("default").put("$ref", "#/components/responses/Error");
  }

  private static void content(ObjectNode parent, String mediaType, ObjectNode schema) {
    parent.putObject("content").putObject(mediaType).set("schema", schema);
  }

  private static void parameter(ObjectNode operation, Field field, String place) {
    operation
        .withArrayProperty("parameters")
        .addObject()
        .put("name", field.name())
        .put("in", place)
        .put("required", field.isRequired())
        .set("schema", schema(field));
  }

  private static ObjectNode schema(Field field) {
    ObjectNode schema =
        switch (field.type()) {
          case TEXT -> type("string");
          case NUMBER -> type("integer");
          case FLAG -> type("boolean");
          case LIST -> type("array").set("items", type("string"));
          case MAP -> type("object").set("additionalProperties", type("string"));
        };
    return field.description().isEmpty() ? schema : schema.put("description", field.description());
  }

  private ObjectNode schema(Type type) {
    if (type instanceof ParameterizedType generic) {
      Type[] arguments = generic.getActualTypeArguments();
      ObjectNode item = schema(arguments[arguments.length - 1]);
      return generic.getRawType() == Optional.class
          ? item
          : generic.getRawType() == List.class
              ? type("array").set("items", item)
              : type("object").set("additionalProperties", item);
    }
    Class<?> plain = (Class<?>) type;
    if (plain.isRecord()) {
      return JsonMapper.shared()
          .createObjectNode()
          .put("$ref", "#/components/schemas/" + define(plain));
    }
    if (plain.isEnum()) {
      ObjectNode schema = type("string");
      ArrayNode words = schema.putArray("enum");
      Stream.of(plain.getEnumConstants())
          .forEach(constant -> words.add(Words.of((Enum<?>) constant)));
      return schema;
    }
    return switch (plain.getSimpleName().toLowerCase(Locale.ROOT)) {
      case "string" -> type("string");
      case "byte[]" -> type("string").put("format", "binary");
      case "instant" -> type("string").put("format", "date-time");
      case "boolean" -> type("boolean");
      case "int", "integer", "long" -> type("integer");
      case "double" -> type("number");
      default -> throw new AssertionError("no schema for " + plain);
    };
  }

  private String define(Class<?> record) {
    if (!names.containsKey(record)) {
      String name = record.getSimpleName().replace("Json", "");
      boolean needsOwner =
          record.getEnclosingClass() != null
              && record.getEnclosingClass().getSimpleName().endsWith("Json");
      String unique =
          needsOwner ? record.getEnclosingClass().getSimpleName().replace("Json", "") + name : name;
      assertThat(names).doesNotContainValue(unique);
      names.put(record, unique);
      ObjectNode schema = schemas.putObject(unique).put("type", "object");
      for (RecordComponent component : record.getRecordComponents()) {
        schema
            .withObjectProperty("properties")
            .set(component.getName(), schema(component.getGenericType()));
        if (component.getType() != Optional.class
            && !component.getAnnotatedType().isAnnotationPresent(Nullable.class)) {
          schema.withArrayProperty("required").add(component.getName());
        }
      }
    }
    return Objects.requireNonNull(names.get(record));
  }

  private static ObjectNode type(String name) {
    return JsonMapper.shared().createObjectNode().put("type", name);
  }
}
