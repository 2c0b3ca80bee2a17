package dev.mainstay.features.volumes.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Mutable: what each claim has acknowledged, and the rules. It knows only writes and consent, and
 * nothing about Mainstay's records. A directory with a write also has the earlier ones of its pod.
 */
final class Ledger {
  /** The last write of each stretch of data that must stay on a disk, with its claim. */
  private final Map<Integer, String> owed = new TreeMap<>();

  /** The last write of each claim, by its name and by its UID. */
  private final Map<String, Integer> last = new HashMap<>();

  /** The claims whose next pod may have other data, because a person has asked for that. */
  final Set<String> replaced = new HashSet<>();

  /** The claims for which a fault has left two directories in place. The API may name the older. */
  final Set<String> ambiguous = new HashSet<>();

  private int writes;

  /** A pod starts with {@code directory}. */
  void start(String claim, String uid, List<Integer> directory) {
    Integer expected = last.getOrDefault(uid, last.get(claim));
    if (expected == null || !owed.containsKey(expected)) {
      return;
    }
    assertThat(directory).as("the directory with which a pod of %s starts", claim).isNotEmpty();
    if (!replaced.contains(claim) && !ambiguous.contains(claim)) {
      assertThat(directory)
          .as("the data with which a pod of %s starts", claim)
          .containsAnyOf(expected, last.getOrDefault(claim, expected));
    }
  }

  void write(String claim, String uid, List<Integer> directory) {
    if (!directory.isEmpty()) {
      // The new write stands for the earlier one, wherever else that is.
      int earlier = directory.getLast();
      owed.remove(earlier, claim);
      last.replaceAll((key, write) -> write == earlier ? writes + 1 : write);
    }
    directory.add(++writes);
    owed.put(writes, claim);
    last.put(claim, writes);
    last.put(uid, writes);
  }

  /** A new claim of that name may start empty. The data of the old one must still be kept. */
  void forget(String claim) {
    last.remove(claim);
  }

  /** Releases the data that {@code isAccepted} for its claim, if it is on no disk now. */
  void accept(Predicate<String> isAccepted, Predicate<Integer> exists) {
    owed.entrySet()
        .removeIf(entry -> isAccepted.test(entry.getValue()) && !exists.test(entry.getKey()));
  }

  /** The last write of the claim with that UID, unless its loss was accepted. */
  Optional<Integer> newest(String uid) {
    return Optional.ofNullable(last.get(uid)).filter(owed::containsKey);
  }

  void check(Predicate<Integer> exists) {
    owed.forEach((write, claim) ->
        assertThat(exists.test(write))
            .as("whether a disk has the write %d of %s", write, claim)
            .isTrue());
  }
}
