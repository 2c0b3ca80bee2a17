package dev.mainstay.model.file;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.References;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.nodes.MappingNode;

/** Reads any key whose value is a secret. Its problems never quote the secret. */
record SecretReader(YamlFile yaml, References references) {
  private static final String FORMS = "Use {env: NAME} or {file: PATH}.";

  /** Empty, with a problem, if {@code value} is neither text nor one of the two references. */
  Optional<SecretSource> read(Value value) {
    if (!(value.node() instanceof MappingNode)) {
      return yaml.text(value).map(SecretSource.Literal::new);
    }
    Map<String, Value> entries = yaml.entries(value);
    if (entries.size() != 1
        || !Key.names(DeliveryKeys.SECRET_SOURCE).containsAll(entries.keySet())) {
      yaml.error(
          ClusterFileError.INVALID_SECRET_REFERENCE,
          value,
          "must have exactly one key, either \"env\" or \"file\"",
          FORMS);
      return Optional.empty();
    }
    return Optional.ofNullable(entries.get("env"))
        .flatMap(this::variable)
        .or(() ->
            Optional.ofNullable(entries.get("file"))
                .flatMap(yaml::text)
                .map(references::secretFile));
  }

  private Optional<SecretSource> variable(Value value) {
    Optional<String> name = yaml.text(value);
    if (name.isPresent() && !name.get().matches("[A-Za-z_]\\w*")) {
      yaml.error(
          ClusterFileError.INVALID_SECRET_REFERENCE,
          value,
          "is not the name of an environment variable",
          "Write the name without $, for example {env: MIRROR_PASSWORD}.");
      return Optional.empty();
    }
    return name.map(references::secretVariable);
  }
}
