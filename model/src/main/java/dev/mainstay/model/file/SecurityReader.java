package dev.mainstay.model.file;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.Profile;
import dev.mainstay.model.SecuritySpec;
import dev.mainstay.model.components.CisRules;
import dev.mainstay.model.components.EncryptionFile;
import dev.mainstay.model.yaml.YamlFile;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the security settings, and reports component settings that conflict with them. */
record SecurityReader(YamlFile yaml) {

  /** The settings of the file whose top level has {@code entries}. */
  SecuritySpec read(Section entries, Section secrets) {
    boolean encrypt = secrets.bool("encrypt").orElse(false);
    if (encrypt) {
      entries
          .get("apiServer")
          .flatMap(flags -> yaml.entry(flags, EncryptionFile.FLAG))
          .ifPresent(flag ->
              yaml.error(
                  ClusterFileError.MANAGED_SETTING,
                  flag,
                  EncryptionFile.FLAG
                      + " is set by Mainstay itself, because secrets.encrypt is true",
                  "To keep your own encryption configuration, remove `secrets.encrypt`. To let"
                      + " Mainstay manage the encryption, remove this flag."));
    }
    Optional<Profile> profile = entries.choice("profile", Profile.values());
    if (profile.equals(Optional.of(Profile.CIS))) {
      CisRules.check(yaml, entries.all());
      Stream.concat(
              NodesReader.members(entries),
              entries.get("pools").stream().flatMap(pools -> YamlFile.values(pools).stream()))
          .flatMap(owner -> yaml.entry(owner, "kubelet").stream())
          .forEach(kubelet -> CisRules.check(yaml, Map.of("kubelet", kubelet)));
    }
    return new SecuritySpec(encrypt, profile);
  }
}
