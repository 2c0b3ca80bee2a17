package dev.mainstay.cluster.access;

import static dev.mainstay.cluster.access.KubeconfigText.BEFORE;
import static dev.mainstay.cluster.access.KubeconfigText.EXTENSIONS;
import static dev.mainstay.cluster.access.KubeconfigText.find;
import static dev.mainstay.cluster.access.KubeconfigText.isMark;
import static dev.mainstay.cluster.access.KubeconfigText.mark;
import static dev.mainstay.cluster.access.KubeconfigText.name;
import static dev.mainstay.cluster.access.KubeconfigText.plain;
import static dev.mainstay.cluster.access.KubeconfigText.said;
import static dev.mainstay.cluster.access.KubeconfigText.scalar;
import static dev.mainstay.cluster.access.KubeconfigText.where;
import static dev.mainstay.cluster.access.KubeconfigText.word;

import dev.mainstay.cluster.access.KubeconfigText.Mark;
import dev.mainstay.cluster.access.KubeconfigText.Section;
import dev.mainstay.model.Failure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * Mutable: adds, updates and removes Mainstay's entries in a user's kubeconfig. Other entries are
 * never changed or replaced. After a removal, the previously current context is current again.
 */
final class MergeKubeconfig {
  private final KubeconfigText text;

  // contexts that were removed, and which was current before each; empty if unknown
  private final Map<String, String> dropped = new LinkedHashMap<>();

  MergeKubeconfig(KubeconfigText text) {
    this.text = text;
  }

  /**
   * Adds the entries of {@code ours}, each in the place of the one of its name or at the end. In an
   * entry of the same cluster only the keys that we write are set: a namespace, a proxy, others'
   * extensions and comments stay. Entries for masters that have left the cluster are removed. The
   * current context stays unless it was removed.
   *
   * @param replace whether ours of another cluster of the same name may be replaced
   * @param earlier what kubectl reads before it: of entries of one name the first one counts
   * @param later what kubectl reads after it
   * @throws Failure.Refused if a name is taken by somebody else's entry; nothing was changed then
   */
  void merge(
      Kubeconfig ours, boolean replace, List<KubeconfigText> earlier, List<KubeconfigText> later) {
    KubeconfigText fresh = KubeconfigText.parse("ours", ours.text());
    refuseTaken(fresh, replace, earlier, later);
    for (Section section : Section.values()) {
      for (MappingNode entry : fresh.entries(section)) {
        place(section, entry);
      }
    }
    dropStale(fresh);
  }

  private void refuseTaken(
      KubeconfigText fresh,
      boolean replace,
      List<KubeconfigText> earlier,
      List<KubeconfigText> later) {
    List<String> foreign = new ArrayList<>();
    List<String> namesakes = new ArrayList<>();
    for (Section section : Section.values()) {
      for (MappingNode entry : fresh.entries(section)) {
        Mark mark = mark(section, entry).orElseThrow();
        List<KubeconfigText> texts = new ArrayList<>(earlier);
        texts.add(text);
        if (text.entry(section, name(entry)).isEmpty()) {
          texts.addAll(later); // else kubectl did not see theirs before, either
        }
        for (KubeconfigText one : texts) {
          Optional<MappingNode> taken = one.entry(section, name(entry));
          if (taken.isEmpty()) {
            continue;
          }
          String where =
              where(one.file(), taken.get()) + "  " + section.list + " " + name(entry) + ": ";
          Optional<Mark> theirs = mark(section, taken.get());
          if (theirs.isEmpty() || !theirs.get().cluster().equals(mark.cluster())) {
            foreign.add(
                where + "an entry with this name already exists and was not created by Mainstay");
          } else if (!theirs.get().authority().equals(mark.authority()) && !replace) {
            namesakes.add(
                where
                    + "the entry belongs to a different cluster that is also named "
                    + mark.cluster());
          }
        }
      }
    }
    if (!foreign.isEmpty()) {
      throw new Failure.Refused(
          AccessError.KUBECONFIG_NAME_TAKEN,
          String.join("\n", foreign),
          "Nothing was written. Choose another file with `--into`, or rename the existing entry. To"
              + " rename a context, use `kubectl config rename-context`. To rename a cluster or"
              + " user, edit the file.");
    }
    if (!namesakes.isEmpty()) {
      throw new Failure.Refused(
          AccessError.KUBECONFIG_OTHER_CLUSTER,
          String.join("\n", namesakes),
          "Nothing was written. If the entry belongs to an old cluster that you no longer use, pass"
              + " `--replace` to overwrite it. Otherwise choose another file with `--into`.");
    }
  }

  private void place(Section section, MappingNode entry) {
    Optional<MappingNode> there = text.entry(section, name(entry));
    if (there.isEmpty()) {
      text.add(section, entry);
    } else if (isOfOneCluster(section, there.get(), entry)) {
      renew(section, there.get(), entry);
    } else {
      // what was set in it was meant for the other cluster
      text.replace(section, there.get(), entry);
    }
  }

  private static boolean isOfOneCluster(Section section, MappingNode one, MappingNode other) {
    return mark(section, one)
        .map(Mark::authority)
        .equals(mark(section, other).map(Mark::authority));
  }

  /** Sets what we write in {@code old}, which is ours; whatever else was set in it stays. */
  private void renew(Section section, MappingNode old, MappingNode fresh) {
    MappingNode value = (MappingNode) find(old, section.value).orElseThrow();
    MappingNode written = (MappingNode) find(fresh, section.value).orElseThrow();
    for (NodeTuple tuple : written.getValue()) {
      String key = KubeconfigText.text(tuple.getKeyNode());
      Optional<Node> before = find(value, key);
      if (key.equals(EXTENSIONS)) {
        renewMark((SequenceNode) before.orElseThrow(), (SequenceNode) tuple.getValueNode());
      } else if (before.isEmpty() || !plain(before.get()).equals(plain(tuple.getValueNode()))) {
        before.ifPresent(node -> keepComments(node, tuple.getValueNode()));
        text.put(value, key, tuple.getValueNode());
      }
    }
  }

  private void renewMark(SequenceNode extensions, SequenceNode written) {
    Node mark = written.getValue().getFirst();
    for (Node extension : List.copyOf(extensions.getValue())) {
      if (isMark(extension) && !plain(extension).equals(plain(mark))) {
        text.replace(extensions.getValue(), extension, mark);
      }
    }
  }

  private static void keepComments(Node before, Node after) {
    after.setBlockComments(before.getBlockComments());
    after.setInLineComments(before.getInLineComments());
    after.setEndComments(before.getEndComments());
  }

  /** Removes the contexts of masters that have left the cluster. */
  private void dropStale(KubeconfigText fresh) {
    MappingNode any = fresh.entries(Section.CLUSTERS).getFirst();
    Mark mark = mark(Section.CLUSTERS, any).orElseThrow();
    if (!mark.process().isEmpty()) {
      return;
    }
    Set<String> wanted = new HashSet<>();
    fresh.entries(Section.CLUSTERS).forEach(entry -> wanted.add(name(entry)));
    for (MappingNode context : text.entries(Section.CONTEXTS)) {
      if (!mark(Section.CONTEXTS, context).equals(Optional.of(mark))) {
        wanted.add(clusterOf(context)); // somebody's own context may refer to it
      }
    }
    remove(
        Section.CONTEXTS,
        entry ->
            mark(Section.CONTEXTS, entry).equals(Optional.of(mark))
                && !wanted.contains(clusterOf(entry)));
    remove(
        Section.CLUSTERS,
        entry ->
            mark(Section.CLUSTERS, entry).equals(Optional.of(mark))
                && !wanted.contains(name(entry)));
    if (dropped.containsKey(text.current())) {
      text.setCurrent(fresh.current());
    }
    goBack();
  }

  /** Removes the entries of {@code ours} that are here and have the same mark. */
  void takeOut(Kubeconfig ours) {
    KubeconfigText theirs = KubeconfigText.parse("ours", ours.text());
    for (Section section : Section.values()) {
      for (MappingNode entry : theirs.entries(section)) {
        remove(
            section,
            here ->
                name(here).equals(name(entry)) && mark(section, here).equals(mark(section, entry)));
      }
    }
    goBack();
  }

  /** Removes all entries of endpoints whose process has ended, as {@code ended} says. */
  void takeOutEnded(Predicate<String> ended) {
    for (Section section : Section.values()) {
      remove(
          section,
          entry ->
              mark(section, entry)
                  .filter(mark -> !mark.process().isEmpty() && ended.test(mark.process()))
                  .isPresent());
    }
    goBack();
  }

  /** Makes the context before the current one current again if that one was removed. */
  private void goBack() {
    text.setCurrent(stillThere(text.current()));
    for (MappingNode context : text.entries(Section.CONTEXTS)) {
      said(Section.CONTEXTS, context)
          .filter(said -> dropped.containsKey(word(said, BEFORE)))
          .ifPresent(
              said -> text.put((MappingNode) said, BEFORE, scalar(stillThere(word(said, BEFORE)))));
    }
  }

  /** {@code context}, or if it was removed the last one before it that was not; may be empty. */
  private String stillThere(String context) {
    String before = context;
    // bounded, since edited marks may form a cycle
    for (int i = 0; i < dropped.size() && dropped.containsKey(before); i++) {
      before = dropped.getOrDefault(before, "");
    }
    return dropped.containsKey(before) ? "" : before;
  }

  private static String clusterOf(MappingNode context) {
    return find(context, Section.CONTEXTS.value)
        .flatMap(value -> find(value, "cluster"))
        .map(KubeconfigText::text)
        .orElse("");
  }

  private void remove(Section section, Predicate<MappingNode> gone) {
    for (MappingNode entry : text.remove(section, gone)) {
      if (section == Section.CONTEXTS) {
        dropped.put(name(entry), said(section, entry).map(said -> word(said, BEFORE)).orElse(""));
      }
    }
  }
}
