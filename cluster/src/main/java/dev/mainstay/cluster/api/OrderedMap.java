package dev.mainstay.cluster.api;

import java.util.LinkedHashMap;
import java.util.Map;

/** Creates mutable maps that keep the order of their keys, for YAML and JSON documents. */
public final class OrderedMap {
  private OrderedMap() {}

  public static Map<String, Object> of(
      String first, Object firstValue, String second, Object secondValue) {
    Map<String, Object> map = new LinkedHashMap<>();
    map.put(first, firstValue);
    map.put(second, secondValue);
    return map;
  }

  public static Map<String, Object> of(
      String first,
      Object firstValue,
      String second,
      Object secondValue,
      String third,
      Object thirdValue) {
    Map<String, Object> map = of(first, firstValue, second, secondValue);
    map.put(third, thirdValue);
    return map;
  }
}
