package dev.mainstay.server.storage;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The current row of a query. */
public record Row(ResultSet row) {

  /** Empty for NULL, which only an outer join yields. */
  public String text(String column) {
    return Objects.toString(value(column), "");
  }

  public Optional<String> optionalText(String column) {
    return Optional.of(text(column)).filter(text -> !text.isEmpty());
  }

  /** Zero for NULL. */
  public long number(String column) {
    return value(column) instanceof Number number ? number.longValue() : 0;
  }

  public boolean flag(String column) {
    return number(column) != 0;
  }

  public Instant time(String column) {
    return Instant.ofEpochMilli(number(column));
  }

  public Optional<Instant> optionalTime(String column) {
    return Optional.of(time(column)).filter(time -> !time.equals(Instant.EPOCH));
  }

  public <E extends Enum<E>> E word(String column, Class<E> type) {
    return Words.parse(type, text(column)).orElseThrow();
  }

  public <T> T document(String column, Class<T> type) {
    return Documents.read(text(column), type);
  }

  private @Nullable Object value(String column) {
    try {
      return row.getObject(column);
    } catch (SQLException unreadable) {
      throw new IllegalStateException("cannot read the column " + column, unreadable);
    }
  }
}
