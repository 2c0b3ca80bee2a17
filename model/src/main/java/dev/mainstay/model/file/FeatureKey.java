package dev.mainstay.model.file;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Setting;
import java.util.Optional;
import java.util.function.Function;

/**
 * A key at the top level or in {@code network} that needs no field in {@link ClusterSpec}. See
 * {@link Key.Builder#readAs}.
 */
public final class FeatureKey<T> implements Setting<T> {
  private final Key<ClusterSpec> key;
  private final T absent;

  FeatureKey(Key.Builder builder, T absent, Function<T, ?> stored) {
    this.absent = absent;
    this.key =
        builder.storedAs(
            spec -> Optional.of(spec.get(this)).filter(value -> !value.equals(absent)).map(stored));
  }

  Key<ClusterSpec> key() {
    return key;
  }

  @Override
  public String name() {
    return key.name();
  }

  @Override
  public T absent() {
    return absent;
  }
}
