package dev.mainstay.cluster.facts;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The content of /etc/hosts, including Mainstay's marked block. Other lines are left unchanged
 * unless they map a name of the cluster to a different address than the block does. For example,
 * Debian writes {@code 127.0.1.1 NAME}, and the first matching line wins. Such a line is commented
 * out. If it also has other names, a copy with only those names is added. {@link #withoutBlock}
 * restores it.
 *
 * @param frame the text, in which one placeholder line may stand for {@code block}
 */
public record HostsFile(String frame, BlockLines block) {
  /** The text has one character for each byte, so this one cannot occur in it. */
  private static final String PLACEHOLDER = "\uffff";

  private static final String MUTED = "#mainstay# ";
  private static final String REST = " #mainstay";
  private static final String MARKER = "# ";
  private static final Pattern BEGIN =
      Pattern.compile("# BEGIN mainstay (\\S+) generation (\\d{1,9})(\\D.*)?");
  private static final Pattern END = Pattern.compile("# END mainstay .*");
  private static final Pattern ENDPOINT = Pattern.compile("127\\.0\\.0\\.1 api\\.(\\S+)");

  public HostsFile(String text) {
    this(text, BlockLines.NONE);
  }

  /** The file with {@code text}, which takes the lines of its first block from {@code share}. */
  static HostsFile sharing(String text, Function<String, BlockLines> share) {
    int begin = ("\n" + text).indexOf("\n# BEGIN mainstay ");
    int from = begin < 0 ? 0 : text.indexOf('\n', begin) + 1;
    int to = from == 0 ? 0 : text.indexOf("\n" + MARKER, from) + 1;
    return to == 0
            || text.startsWith(MARKER, from)
            || !isFrame(text.substring(0, from), text.substring(to))
        ? new HostsFile(text)
        : around(
            text.substring(0, from), share.apply(text.substring(from, to)), text.substring(to));
  }

  /** The file that consists of these three parts. */
  static HostsFile around(String before, BlockLines block, String after) {
    return isFrame(before, after)
        ? new HostsFile(before + PLACEHOLDER + "\n" + after, block)
        : new HostsFile(before + block.text() + after);
  }

  /** Whether what stands between the two is exactly the content of a block. */
  private static boolean isFrame(String before, String after) {
    return !before.isEmpty()
        && !after.isEmpty()
        && marks(BEGIN, lines(before).getLast())
        && marks(END, after.split("\n", 2)[0]);
  }

  /** The whole text. */
  public String text() {
    return frame.replace(PLACEHOLDER + "\n", block.text());
  }

  /** The generation of the block that is there; 0 without one. */
  public int generation() {
    int generation = 0;
    for (String line : frame.split("\n", -1)) {
      Matcher begin = BEGIN.matcher(line);
      if (line.startsWith(MARKER) && begin.matches()) {
        generation = Math.max(generation, Integer.parseInt(begin.group(2)));
      }
    }
    return generation;
  }

  /**
   * Whether the text has our block exactly once, with these lines, and mutes what must be muted.
   */
  public boolean isCurrent(HostsBlock wanted) {
    HostsFile current = withBlock(wanted, generation());
    return frame.contains(PLACEHOLDER) ? current.equals(this) : current.text().equals(frame);
  }

  /** The addresses that our block gives, by short name; the first one where it is there twice. */
  public Map<String, String> addresses() {
    List<String> lines = lines(frame);
    List<String> ours = ours(lines).stream().mapToObj(lines::get).toList();
    // the placeholder between its two markers
    return ours.size() == 3 && ours.contains(PLACEHOLDER)
        ? block.addresses()
        : BlockLines.of(String.join("\n", ours).replace(PLACEHOLDER, block.text())).addresses();
  }

  /** The domain of the cluster that our block is of; empty without one. */
  public Optional<String> domain() {
    List<String> lines = lines(frame);
    return ours(lines).stream()
        .mapToObj(lines::get)
        .flatMap(line -> line.equals(PLACEHOLDER) ? block.text().lines() : Stream.of(line))
        .map(ENDPOINT::matcher)
        .filter(Matcher::matches)
        .map(endpoint -> endpoint.group(1))
        .findFirst();
  }

  /** The text with our block, at the place of the one that was there or else at the end. */
  public HostsFile withBlock(HostsBlock block, int generation) {
    List<String> wanted = block.marked(generation, PLACEHOLDER);
    List<String> before = lines(frame);
    BitSet ours = ours(before);
    List<String> lines = new ArrayList<>();
    boolean placed = false;
    for (int i = 0; i < before.size(); i++) {
      if (!ours.get(i)) {
        theirs(before, i).ifPresent(its -> lines.addAll(beside(its, block.names())));
      } else if (!placed) {
        lines.addAll(wanted);
        placed = true;
      }
    }
    if (!placed) {
      lines.addAll(wanted);
    }
    return new HostsFile(String.join("\n", lines) + "\n", block.lines());
  }

  /** The text as it was before us: no block, and nothing muted. */
  public HostsFile withoutBlock() {
    List<String> before = lines(frame);
    BitSet ours = ours(before);
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < before.size(); i++) {
      if (!ours.get(i)) {
        theirs(before, i).ifPresent(lines::add);
      }
    }
    return new HostsFile(lines.isEmpty() ? "" : String.join("\n", lines) + "\n");
  }

  /**
   * Which lines are our blocks, markers included. A block whose end is missing reaches as far as
   * its lines are of its domain, so that what follows it is not lost.
   */
  private static BitSet ours(List<String> lines) {
    BitSet ours = new BitSet();
    for (int i = 0; i < lines.size(); i++) {
      if (!marks(BEGIN, lines.get(i))) {
        continue;
      }
      int next = i + 1;
      while (next < lines.size()
          && !marks(END, lines.get(next))
          && !marks(BEGIN, lines.get(next))) {
        next++;
      }
      boolean whole = next < lines.size() && marks(END, lines.get(next));
      ours.set(i, whole ? next + 1 : i + 1 + withoutEnd(lines.subList(i + 1, next)));
    }
    return ours;
  }

  /**
   * Whether {@code line} is such a marker; nearly no line is one, so that a pattern is too dear.
   */
  private static boolean marks(Pattern marker, String line) {
    return line.startsWith(MARKER) && marker.matcher(line).matches();
  }

  private static int withoutEnd(List<String> lines) {
    Matcher endpoint = ENDPOINT.matcher(lines.isEmpty() ? "" : lines.getFirst());
    if (!endpoint.matches()) {
      return 0;
    }
    Pattern node = Pattern.compile("\\S+ \\S+\\." + Pattern.quote(endpoint.group(1)) + " \\S+");
    int length = 1;
    while (length < lines.size() && node.matcher(lines.get(length)).matches()) {
      length++;
    }
    return length;
  }

  /**
   * Line {@code i} of others as it was before us; empty for one that only stands in for another.
   */
  private static Optional<String> theirs(List<String> lines, int i) {
    String line = lines.get(i);
    if (line.startsWith(MUTED)) {
      return Optional.of(line.substring(MUTED.length()));
    }
    if (!line.endsWith(REST) || i == 0 || !lines.get(i - 1).startsWith(MUTED)) {
      return Optional.of(line);
    }
    List<String> muted = List.of(words(lines.get(i - 1).substring(MUTED.length())));
    List<String> its = List.of(words(line));
    return muted.getFirst().equals(its.getFirst()) && muted.containsAll(its)
        ? Optional.empty()
        : Optional.of(line);
  }

  /** The address and the names of {@code line}. */
  private static String[] words(String line) {
    return line.split("#", 2)[0].strip().split("\\s+", -1);
  }

  /**
   * What stands for {@code line} beside our block.
   *
   * @param names the block's, with their addresses
   */
  private static List<String> beside(String line, Map<String, String> names) {
    String[] words = words(line);
    List<String> others = new ArrayList<>();
    for (String name : List.of(words).subList(1, words.length)) {
      // glibc compares names without case
      String address = names.get(name.toLowerCase(Locale.ROOT));
      if (address == null || address.equals(words[0])) {
        others.add(name);
      }
    }
    if (others.size() == words.length - 1) {
      return List.of(line);
    }
    return others.isEmpty()
        ? List.of(MUTED + line)
        : List.of(MUTED + line, words[0] + " " + String.join(" ", others) + REST);
  }

  private static List<String> lines(String text) {
    List<String> lines = new ArrayList<>(List.of(text.split("\n", -1)));
    if (lines.getLast().isEmpty()) {
      lines.removeLast();
    }
    return lines;
  }

  /** Whether our block gives exactly the addresses of {@code wanted}. */
  public boolean hasAddressesOf(HostsBlock wanted) {
    Map<String, String> known = addresses();
    // The usual case compares one digest, and a shared map with itself.
    return known.equals(block.equals(wanted.lines()) ? block.addresses() : wanted.addresses());
  }
}
