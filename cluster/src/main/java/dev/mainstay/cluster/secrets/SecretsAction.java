package dev.mainstay.cluster.secrets;

import dev.mainstay.cluster.plan.Action;
import dev.mainstay.model.NodeSpec;
import java.util.List;

/** The actions that change how Secrets are encrypted. They contain names of keys, but no keys. */
sealed interface SecretsAction extends Action.OfSecrets {
  /** Generates the key that later actions call {@code name}. */
  record GenerateKey(NodeSpec master, String name) implements SecretsAction {}

  /** Writes a master's encryption configuration. The first provider writes Secrets. */
  record SetProviders(NodeSpec master, List<String> providers, Restart restart)
      implements SecretsAction {
    public SetProviders {
      providers = List.copyOf(providers);
    }
  }

  /** Rewrites Secrets until etcd has only Secrets that {@code provider} wrote. */
  record RewriteSecrets(String provider) implements SecretsAction {}

  /** Whether the API server restarts if it has not loaded the providers yet. */
  enum Restart {
    NEVER,
    /** The API server is down, so it does not wait for the other masters. */
    IMMEDIATELY,
    /** It restarts once the other masters are healthy and can read what it will write. */
    ROLLING
  }
}
