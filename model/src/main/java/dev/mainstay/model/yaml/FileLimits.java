package dev.mainstay.model.yaml;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.parser.Parser;

/**
 * Mutable: the limits of a cluster file, and a YAML parser that stops at the first event past one.
 * Checking events instead of the finished tree keeps a refusal fast and the stack shallow.
 */
public final class FileLimits implements Parser {
  public static final int MAX_BYTES = 4 << 20;
  public static final int MAX_DEPTH = 32;

  /** What Kubernetes itself supports. */
  public static final int MAX_NODES = 5000;

  /** Counted with every YAML alias expanded. */
  public static final int MAX_VALUES = 1_000_000;

  public static final String TOO_LARGE =
      "the file exceeds the size limit of 4 MiB for a cluster file";
  public static final String TOO_MANY_NODES =
      "the file exceeds the limit of " + MAX_NODES + " nodes for a cluster";

  /** A limit was exceeded at {@code mark}. */
  static final class Exceeded extends RuntimeException {
    private static final long serialVersionUID = 1;
    final transient Optional<Mark> mark;

    Exceeded(String what, Optional<Mark> mark) {
      super(what);
      this.mark = mark;
    }
  }

  /** Mutable: a mapping or list whose end has not been parsed yet. */
  private static final class Open {
    final Optional<Anchor> anchor;
    final long valuesBefore;
    final boolean holdsNodes;
    int children;
    String lastKey = "";

    Open(Optional<Anchor> anchor, long valuesBefore, boolean holdsNodes) {
      this.anchor = anchor;
      this.valuesBefore = valuesBefore;
      this.holdsNodes = holdsNodes;
    }
  }

  private final Parser parser;
  private final Deque<Open> open = new ArrayDeque<>();
  private final Map<Anchor, Long> anchorSizes = new HashMap<>();
  private long values;
  private int nodes;

  FileLimits(Parser parser) {
    this.parser = parser;
  }

  @Override
  public Event next() {
    Event event = parser.next();
    switch (event) {
      case CollectionEndEvent _ -> {
        Open ended = open.pop();
        ended.anchor.ifPresent(anchor -> anchorSizes.put(anchor, values - ended.valuesBefore));
      }
      case CollectionStartEvent start -> {
        count(event, 1);
        boolean holdsNodes = open.size() == 1 && open.element().lastKey.matches("masters|workers");
        open.push(new Open(start.getAnchor(), values, holdsNodes));
        require(
            open.size() <= MAX_DEPTH,
            "the file exceeds the limit of " + MAX_DEPTH + " levels of nesting",
            event);
      }
      case AliasEvent alias -> count(event, anchorSizes.getOrDefault(alias.getAlias(), 1L));
      case ScalarEvent scalar -> {
        count(event, 1);
        if (!open.isEmpty()) {
          open.element().lastKey = scalar.getValue();
        }
      }
      default -> {}
    }
    return event;
  }

  private void count(Event event, long size) {
    values += size;
    require(
        values <= MAX_VALUES,
        "the file exceeds the limit of "
            + MAX_VALUES
            + " values when its YAML aliases are expanded",
        event);
    Open parent = open.peek();
    if (parent != null && parent.children++ % 2 == 0 && parent.holdsNodes) {
      require(++nodes <= MAX_NODES, TOO_MANY_NODES, event);
    }
  }

  private static void require(boolean holds, String what, Event event) {
    if (!holds) {
      throw new Exceeded(what, event.getStartMark());
    }
  }

  @Override
  public boolean checkEvent(Event.ID choice) {
    return parser.checkEvent(choice);
  }

  @Override
  public Event peekEvent() {
    return parser.peekEvent();
  }

  @Override
  public boolean hasNext() {
    return parser.hasNext();
  }
}
