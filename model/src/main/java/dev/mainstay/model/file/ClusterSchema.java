package dev.mainstay.model.file;

import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;
import tools.jackson.databind.ObjectMapper;

/** The JSON Schema of the cluster file, which editors use for completion and validation. */
public final class ClusterSchema {
  private ClusterSchema() {}

  /** The schema (draft 2020-12) as JSON. */
  public static String text() {
    Map<String, Object> schema = new LinkedHashMap<>();
    schema.put("$schema", "https://json-schema.org/draft/2020-12/schema");
    schema.put("$id", "https://mainstay.dev/cluster.schema.json");
    schema.put("title", "Mainstay cluster");
    schema.putAll(Type.mapping(ClusterKeys.ALL).schema());
    DefaultPrettyPrinter layout =
        new DefaultPrettyPrinter(
                Separators.createDefaultInstance()
                    .withObjectNameValueSpacing(Separators.Spacing.AFTER))
            .withObjectIndenter(new DefaultIndenter("  ", "\n"));
    return new ObjectMapper().writer().with(layout).writeValueAsString(schema) + "\n";
  }
}
