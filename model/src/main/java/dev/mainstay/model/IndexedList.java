package dev.mainstay.model;

import java.util.AbstractList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.function.Function;

/**
 * An immutable list that finds an item by its key in constant time. A record that holds one still
 * has a plain {@link List} as its component.
 */
public class IndexedList<K, T> extends AbstractList<T> implements RandomAccess {
  private final List<T> items;
  private final Map<K, T> byKey = new HashMap<>();

  protected IndexedList(List<T> items, Function<T, K> key) {
    this.items = List.copyOf(items);
    this.items.forEach(item -> byKey.putIfAbsent(key.apply(item), item));
  }

  /** The first item with {@code key}. */
  public final Optional<T> find(K key) {
    return Optional.ofNullable(byKey.get(key));
  }

  @Override
  public final T get(int index) {
    return items.get(index);
  }

  @Override
  public final int size() {
    return items.size();
  }
}
