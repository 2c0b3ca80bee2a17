package dev.mainstay.model.file;

import java.util.ArrayList;
import java.util.List;

/**
 * A key at the first place where it is declared, with the example and the effect that it inherits.
 *
 * @param sameKeysAs the path of an earlier key that contains the same keys; usually empty
 */
record DeclaredKey(String path, Key<?> key, String example, String onChange, String sameKeysAs) {
  /** All keys, each before the keys that it contains. */
  static List<DeclaredKey> all() {
    List<DeclaredKey> all = new ArrayList<>();
    ClusterKeys.ALL.forEach(key -> collect(new DeclaredKey(key.name(), key, "", "", ""), all));
    return all;
  }

  private static void collect(DeclaredKey inherited, List<DeclaredKey> all) {
    Key<?> key = inherited.key;
    List<Key<?>> nested = key.type().keys();
    DeclaredKey declared =
        new DeclaredKey(
            inherited.path,
            key,
            key.docs().example().isEmpty() ? inherited.example : key.docs().example(),
            key.docs().onChange().isEmpty() ? inherited.onChange : key.docs().onChange(),
            all.stream()
                .filter(earlier -> !nested.isEmpty() && earlier.key.type().keys().equals(nested))
                .map(DeclaredKey::path)
                .findFirst()
                .orElse(""));
    all.add(declared);
    if (declared.sameKeysAs.isEmpty()) {
      for (Key<?> child : nested) {
        String path = declared.path + key.type().pathToKeys() + "." + child.name();
        collect(new DeclaredKey(path, child, declared.example, declared.onChange, ""), all);
      }
    }
  }

  /** Whether the key only groups other keys. */
  boolean isSection() {
    return key.type().schema().containsKey("properties");
  }

  @Override
  public String toString() {
    return path;
  }
}
