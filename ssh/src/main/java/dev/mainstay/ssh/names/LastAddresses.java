package dev.mainstay.ssh.names;

import dev.mainstay.model.Address;
import dev.mainstay.model.storage.WholeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The last known addresses of each name, one line per name: {@code NAME ADDRESS...}. They keep a
 * cluster manageable while DNS is unavailable. The file is only a cache, so its errors are ignored.
 */
record LastAddresses(Path file) {
  Map<String, List<Address>> read() {
    Map<String, List<Address>> known = new TreeMap<>();
    try {
      for (String line : Files.readAllLines(file)) {
        String[] words = line.split(" ", -1);
        known.put(
            words[0],
            Stream.of(words).skip(1).flatMap(word -> Address.parse(word).stream()).toList());
      }
      return known;
    } catch (IOException missing) {
      return Map.of();
    }
  }

  /** Whether the file now has {@code addresses}. */
  boolean write(Map<String, List<Address>> addresses) {
    String text =
        new TreeMap<>(addresses)
            .entrySet().stream()
                .map(its ->
                    its.getValue().stream()
                        .map(Address::value)
                        .collect(Collectors.joining(" ", its.getKey() + " ", "\n")))
                .collect(Collectors.joining());
    try {
      Files.createDirectories(file.toAbsolutePath().getParent());
      WholeFile.write(file, text, "rw-r--r--");
      return true;
    } catch (IOException readOnly) {
      return false;
    }
  }
}
