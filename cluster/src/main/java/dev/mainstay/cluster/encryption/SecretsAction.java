package dev.mainstay.cluster.encryption;

import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.NodeSpec;
import java.util.List;

/** The actions that change how Secrets are encrypted. They contain names of keys, but no keys. */
sealed interface SecretsAction extends RunnableAction {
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

  @Override
  default boolean run(StepContext context, Progress progress) throws InterruptedException {
    return context
        .shared(
            SecretsSteps.class,
            () ->
                new SecretsSteps(
                    context.spec(), context.facts(), context.remote(), context.controlPlane()))
        .run(this, progress);
  }
}
