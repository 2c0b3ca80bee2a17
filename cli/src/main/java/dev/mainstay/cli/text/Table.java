package dev.mainstay.cli.text;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Mutable: a table in which each column is as wide as its widest cell. Columns that do not fit into
 * 80 characters are left out, starting from the right, and named below the table.
 */
final class Table {
  private static final int WIDTH = 80;
  private static final String GAP = "  ";

  private final List<List<String>> rows = new ArrayList<>();

  Table(String... head) {
    row(head);
  }

  /** Adds a row; its cells are as many as the head's. */
  void row(String... cells) {
    rows.add(List.of(cells));
  }

  @Override
  public String toString() {
    List<Integer> widths =
        IntStream.range(0, rows.getFirst().size())
            .mapToObj(column -> rows.stream().mapToInt(row -> row.get(column).length()).max())
            .map(width -> width.orElse(0) + GAP.length())
            .toList();
    int columns = 0;
    int width = -GAP.length();
    while (columns < widths.size() && (columns == 0 || width + widths.get(columns) <= WIDTH)) {
      width += widths.get(columns);
      columns++;
    }
    StringBuilder text = new StringBuilder();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < columns; i++) {
        line.append(row.get(i)).append(" ".repeat(widths.get(i) - row.get(i).length()));
      }
      text.append(line.toString().stripTrailing()).append('\n');
    }
    List<String> rest = rows.getFirst().subList(columns, widths.size());
    if (!rest.isEmpty()) {
      text.append("Not shown: ")
          .append(String.join(", ", rest))
          .append(". Use -o json to see all columns.\n");
    }
    return text.toString();
  }
}
