package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;
import static dev.mainstay.model.file.Key.section;

import dev.mainstay.model.ClusterSpec;
import java.util.List;

/** Declares the keys for the security of a cluster. */
final class SecurityKeys {
  static final Key<ClusterSpec> SECRETS =
      section("secrets", "Settings for Kubernetes Secrets.")
          .containing(
              List.of(
                  key(
                          "encrypt",
                          Type.BOOLEAN,
                          "Whether Secrets are [encrypted at rest](../tasks/encrypt-secrets.md) in"
                              + " etcd. The keys are generated on the masters. You cannot combine"
                              + " this with the `apiServer` flag `encryption-provider-config`.")
                      .byDefault(false)
                      .example("secrets: {encrypt: true}")
                      .onChange(
                          "The API servers restart one at a time. Mainstay then encrypts or"
                              + " decrypts all existing Secrets.")
                      .storedAs(spec -> spec.security().encryptSecrets())));

  private SecurityKeys() {}
}
