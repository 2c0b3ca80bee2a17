package dev.mainstay.cluster.access;

import dev.mainstay.engine.Wait;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.model.storage.FileModes;
import dev.mainstay.model.storage.WholeFile;
import dev.mainstay.model.storage.YamlText;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A user's kubeconfig on disk. It is changed under kubectl's own lock, {@code FILE.lock}, and
 * written atomically with mode 600; symbolic links are followed. Before the first change, the
 * original file is saved as {@code FILE.before-mainstay}.
 */
public final class KubeconfigFile {
  /** Readable by the user alone: it holds private keys. */
  private static final String MODE = "rw-------";

  private static final int MOST_LINKS = 40;
  private static final Duration LOCKED = Duration.ofSeconds(5);
  private static final Pattern FOR_A_SHELL =
      Pattern.compile("(?<=/)(~[^/]*|[\"'])|\\$(\\w+|\\{\\w+})");

  private final Path file;

  // what kubectl reads before it, whose entries take precedence, and after it
  private final List<Path> before;
  private final List<Path> after;

  /** A file that is the only one that kubectl reads. */
  public KubeconfigFile(Path file) {
    this(file, List.of());
  }

  private KubeconfigFile(Path file, List<Path> all) {
    this.file = whole(file);
    List<Path> others = all.stream().filter(other -> !isSame(this.file, other)).toList();
    int at = (int) all.stream().takeWhile(other -> !isSame(this.file, other)).count();
    boolean isRead = at < all.size();
    this.before = isRead ? others.subList(0, at) : List.of();
    this.after = isRead ? others.subList(at, others.size()) : List.of();
  }

  /** Whether both are one file, by links or not. */
  private static boolean isSame(Path one, Path other) {
    try {
      return one.equals(other) || Files.isSameFile(one, other);
    } catch (IOException missing) {
      return false;
    }
  }

  private static Path whole(Path file) {
    return file.toAbsolutePath().normalize();
  }

  /**
   * The file that kubectl puts new entries in: the first one of {@code KUBECONFIG} that is there,
   * or else the last one (client-go, tools/clientcmd, PathOptions.GetDefaultFilename); or kubectl's
   * own.
   *
   * @throws Failure.Usage if that has a {@code ~root}, {@code $HOME} or quote, which no shell
   *     replaced and kubectl does not
   */
  public static KubeconfigFile usual(Map<String, String> environment, Path home) {
    List<Path> all = all(environment);
    if (all.isEmpty()) {
      return new KubeconfigFile(home.resolve(".kube").resolve("config"));
    }
    Path usual = all.stream().filter(Files::exists).findFirst().orElse(all.getLast());
    Matcher literal = FOR_A_SHELL.matcher(usual.toString());
    if (literal.find() && !Files.exists(usual)) {
      throw new Failure.Usage(
          AccessError.KUBECONFIG_PATH_UNEXPANDED,
          "KUBECONFIG contains %s, which the shell did not expand, so kubectl looks for %s"
              .formatted(literal.group(), usual),
          "Set KUBECONFIG without quotes in your shell, or use an absolute path such as %s/.kube/config."
              .formatted(home));
    }
    return new KubeconfigFile(usual, all);
  }

  /** {@code file}, with what kubectl reads beside it where {@code KUBECONFIG} names it too. */
  public static KubeconfigFile named(Path file, Map<String, String> environment) {
    return new KubeconfigFile(file, all(environment));
  }

  private static List<Path> all(Map<String, String> environment) {
    return Stream.of(environment.getOrDefault("KUBECONFIG", "").split(":"))
        .filter(path -> !path.isBlank())
        .map(path -> whole(Path.of(path)))
        .distinct()
        .toList();
  }

  /**
   * How a kubeconfig is merged.
   *
   * @param switchContext whether our context becomes the current one
   * @param replace whether entries of another cluster of the same name may be replaced
   */
  public record Manner(boolean switchContext, boolean replace) {}

  /**
   * The result of a change.
   *
   * @param changed whether the file was written; it is untouched otherwise
   * @param current kubectl's current context from now on
   */
  public record Merged(boolean changed, String current, Path copy) {}

  public Path path() {
    return file;
  }

  /** Where the file is kept as it was before the first change. */
  public Path copy() {
    return file.resolveSibling(file.getFileName() + ".before-mainstay");
  }

  /**
   * Checks that the file can be merged into in this manner, before the user is asked anything.
   *
   * @throws Failure.Refused with line and column, if it or what is read beside it is no kubeconfig;
   *     or if {@code --switch} would have no effect because an earlier file has a current context
   * @throws Failure.Failed if one cannot be read
   */
  public void check(Manner manner) {
    text();
    texts(after);
    refuseShadowed(texts(before), manner);
  }

  /**
   * The entries that are not ours or not of {@code cluster}, each with its place: {@code config:7:3
   * users minikube}. Empty where all are, or where there is no file.
   *
   * @throws Failure.Refused with line and column, if it is no kubeconfig
   * @throws Failure.Failed if it cannot be read
   */
  public List<String> foreign(ClusterName cluster) {
    return text().foreign(cluster);
  }

  /**
   * The entries of another cluster that has the name of that of {@code ours}, each with its place;
   * empty where there are none, or where there is no file.
   *
   * @throws Failure.Refused with line and column, if it is no kubeconfig
   * @throws Failure.Failed if it cannot be read
   */
  public List<String> ofNamesake(Kubeconfig ours) {
    return text().ofNamesake(ours);
  }

  /**
   * Merges the entries of {@code ours}. The current context becomes ours only if no file that
   * kubectl reads has one, or if {@code manner} asks for it.
   *
   * @throws Failure.Refused if a name is taken by an entry that is not ours, also in another file
   *     that kubectl reads; or if {@code --switch} would have no effect because an earlier file has
   *     a current context
   */
  public Merged merge(Kubeconfig ours, Manner manner) throws InterruptedException {
    List<KubeconfigText> earlier = texts(before);
    List<KubeconfigText> later = texts(after);
    refuseShadowed(earlier, manner);
    return change((text, merging) -> {
      removeEnded(merging);
      merging.merge(ours, manner.replace(), earlier, later);
      List<KubeconfigText> all = new ArrayList<>(earlier);
      all.add(text);
      all.addAll(later);
      if (manner.switchContext() || current(all).isEmpty()) {
        text.switchTo(ours.currentContext());
      }
      return current(all);
    });
  }

  /** kubectl takes the first current context that it finds. */
  private static void refuseShadowed(List<KubeconfigText> earlier, Manner manner) {
    earlier.stream()
        .filter(text -> manner.switchContext() && !text.current().isEmpty())
        .findFirst()
        .ifPresent(text -> {
          throw new Failure.Refused(
              AccessError.CONTEXT_SWITCH_SHADOWED,
              "`--switch` would have no effect, because kubectl reads the current context (%s) from %s"
                  .formatted(text.current(), text.file()),
              "Nothing was written. Omit `--into` or `--switch`, or reorder KUBECONFIG so that the `--into` file comes before %s."
                  .formatted(text.file()));
        });
  }

  private static String current(List<KubeconfigText> all) {
    return all.stream()
        .map(KubeconfigText::current)
        .filter(current -> !current.isEmpty())
        .findFirst()
        .orElse("");
  }

  /**
   * Removes the entries of {@code endpoints}, the merged kubeconfig of an endpoint of this process.
   * A file that was deleted meanwhile is not created again. The context that was current before is
   * current again, unless the user switched meanwhile.
   */
  public Merged takeOut(Kubeconfig endpoints) throws InterruptedException {
    return remove(merging -> merging.takeOut(endpoints));
  }

  /** Removes the entries of all endpoints whose processes ended without removing them. */
  public Merged takeOutEnded() throws InterruptedException {
    return remove(KubeconfigFile::removeEnded);
  }

  private Merged remove(Consumer<MergeKubeconfig> some) throws InterruptedException {
    if (!Files.exists(file)) {
      return new Merged(false, "", copy());
    }
    return change((text, merging) -> {
      some.accept(merging);
      return text.current();
    });
  }

  private static void removeEnded(MergeKubeconfig merging) {
    merging.takeOutEnded(
        process -> ProcessMark.parse(process).map(ProcessMark::hasEnded).orElse(false));
  }

  private KubeconfigText text() {
    try {
      return KubeconfigText.parse(file.toString(), read(target()));
    } catch (IOException broken) {
      throw cannot("read", broken);
    }
  }

  /** The kubeconfigs in {@code files}; one that does not exist is empty. */
  private static List<KubeconfigText> texts(List<Path> files) {
    return files.stream().map(other -> new KubeconfigFile(other).text()).toList();
  }

  /**
   * Changes the file.
   *
   * @param change returns the current context afterwards; its merge remembers which contexts were
   *     removed, so that there is one for the whole change
   */
  private Merged change(BiFunction<KubeconfigText, MergeKubeconfig, String> change)
      throws InterruptedException {
    try {
      Files.createDirectories(file.resolveSibling("."));
      Path lock = lock();
      try {
        Path target = target();
        KubeconfigText text = KubeconfigText.parse(file.toString(), read(target));
        boolean isNew = !Files.exists(target);
        String current = change.apply(text, new MergeKubeconfig(text));
        boolean changed = text.isChanged() || isNew;
        if (changed) {
          if (!isNew) {
            keep(target);
          }
          WholeFile.write(target, text.text(), MODE);
        }
        return new Merged(changed, current, copy());
      } finally {
        Files.delete(lock);
      }
    } catch (IOException broken) {
      throw cannot("write", broken);
    }
  }

  /** kubectl's lock is a file that must not be there yet (client-go, tools/clientcmd). */
  private Path lock() throws InterruptedException {
    Path lock = file.resolveSibling(file.getFileName() + ".lock");
    Wait.upTo(LOCKED)
        .every(Duration.ofMillis(20))
        .untilTrue(() -> tryCreate(lock))
        .orThrow(_ ->
            new Failure.Failed(
                AccessError.KUBECONFIG_LOCKED,
                "%s has been locked by another program for %d s: %s exists"
                    .formatted(file, LOCKED.toSeconds(), lock),
                "If no other program is writing the kubeconfig, delete the lock file."));
    return lock;
  }

  private boolean tryCreate(Path lock) {
    try {
      Files.createFile(lock, FileModes.of(lock, MODE));
      return true;
    } catch (FileAlreadyExistsException held) {
      return false;
    } catch (IOException broken) {
      throw cannot("write", broken);
    }
  }

  /** The file at the end of symbolic links; it need not exist. */
  private Path target() throws IOException {
    Path target = file;
    for (int links = 0; Files.isSymbolicLink(target); links++) {
      if (links == MOST_LINKS) {
        throw new IOException("too many levels of symbolic links");
      }
      target = target.resolveSibling(Files.readSymbolicLink(target));
    }
    return target;
  }

  private static String read(Path target) throws IOException {
    try {
      return YamlText.read(target);
    } catch (NoSuchFileException none) {
      return "";
    } catch (CharacterCodingException binary) {
      throw new Failure.Refused(
          AccessError.KUBECONFIG_INVALID,
          target + " is not a kubeconfig: it is not UTF-8 text",
          "The file was not changed. Choose another file.");
    }
  }

  private void keep(Path target) throws IOException {
    if (Files.exists(copy(), LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    WholeFile.write(copy(), read(target), MODE);
  }

  /**
   * Writes a file that only Mainstay uses: atomically, with mode 600; its folder is created if
   * needed.
   *
   * @throws Failure.Failed if it cannot be written
   */
  public static void lay(Path file, String text) {
    try {
      Files.createDirectories(file.toAbsolutePath().resolveSibling("."));
      WholeFile.write(file, text, MODE);
    } catch (IOException broken) {
      throw new Failure.Failed(
          GeneralError.LOCAL_IO,
          "cannot write " + file + ": " + FileErrors.reason(broken),
          FileErrors.WRITE_ADVICE);
    }
  }

  private Failure cannot(String what, IOException broken) {
    return new Failure.Failed(
        GeneralError.LOCAL_IO,
        "cannot %s %s: %s".formatted(what, file, FileErrors.reason(broken)),
        "Check the path and its permissions, or choose another file.");
  }
}
