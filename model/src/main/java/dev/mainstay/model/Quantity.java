package dev.mainstay.model;

import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An amount of CPU or memory in the notation of Kubernetes, such as {@code 100m} or {@code 1.5Gi}.
 */
public record Quantity(String text) implements Comparable<Quantity> {
  /** The syntax, as a regular expression. */
  public static final String FORM = "([0-9]{1,15}(?:\\.[0-9]{1,3})?)(m|k|M|G|T|Ki|Mi|Gi|Ti)?";

  private static final Pattern PATTERN = Pattern.compile(FORM);

  public Quantity {
    if (!PATTERN.matcher(text).matches()) {
      throw new IllegalArgumentException("not a quantity: " + text);
    }
  }

  public static Optional<Quantity> parse(String text) {
    return Optional.of(text).filter(PATTERN.asMatchPredicate()).map(Quantity::new);
  }

  /** The number of cores or bytes. */
  public BigDecimal amount() {
    String unit = text.replaceFirst("^[0-9.]+", "");
    BigDecimal number = new BigDecimal(text.substring(0, text.length() - unit.length()));
    return switch (unit) {
      case "" -> number;
      case "m" -> number.movePointLeft(3);
      default ->
          number.multiply(
              BigDecimal.valueOf(unit.endsWith("i") ? 1024 : 1000)
                  .pow("KMGT".indexOf(Character.toUpperCase(unit.charAt(0))) + 1));
    };
  }

  /** Compares amounts, so {@code 0.5} and {@code 500m} are equal in this order. */
  @Override
  public int compareTo(Quantity other) {
    return amount().compareTo(other.amount());
  }

  @Override
  public String toString() {
    return text;
  }
}
