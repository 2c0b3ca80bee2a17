package dev.mainstay.model;

import java.util.Optional;

/**
 * Whether the cluster file sets a key to {@code false}. {@link NetworkSpec} and {@link
 * SecuritySpec} have the same value for an omitted key, whose default depends on the cluster.
 */
public enum OptOut implements Setting<Boolean> {
  /** {@code network.policies} */
  NETWORK_POLICIES,
  /** {@code secrets.encrypt} */
  SECRETS_ENCRYPTION;

  @Override
  public Boolean absent() {
    return false;
  }

  /** The value of the key; empty if it is left to the cluster's default. */
  public Optional<Boolean> valueIn(ClusterSpec spec) {
    boolean isOn =
        switch (this) {
          case NETWORK_POLICIES -> spec.network().policies();
          case SECRETS_ENCRYPTION -> spec.security().encryptSecrets();
        };
    return isOn || spec.get(this) ? Optional.of(isOn) : Optional.empty();
  }

  /** {@code spec} with the key set to {@code true}, unless it opts out. */
  public ClusterSpec onByDefault(ClusterSpec spec) {
    return spec.get(this) ? spec : set(spec, true);
  }

  /** {@code spec} with this value of the key. */
  public ClusterSpec set(ClusterSpec spec, boolean isOn) {
    ClusterSpec changed =
        switch (this) {
          case NETWORK_POLICIES -> spec.withNetwork(spec.network().withPolicies(isOn));
          case SECRETS_ENCRYPTION -> spec.with(new SecuritySpec(isOn, spec.security().profile()));
        };
    return changed.with(this, !isOn);
  }
}
