package dev.mainstay.model.autopilot;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A weekly period in local time. If it does not end after its start, it ends on the next day. */
public record Window(Set<DayOfWeek> days, LocalTime start, LocalTime end, ZoneId zone) {
  private static final List<String> NAMES =
      List.of("Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun");
  private static final Pattern FORM =
      Pattern.compile("(?:([A-Za-z,-]+) +)?(\\d\\d:\\d\\d)-(\\d\\d:\\d\\d) +(\\S+)");

  public Window {
    days = Set.copyOf(days);
  }

  /**
   * Reads a text such as {@code Mon-Wed,Sat 02:00-05:00 Europe/Berlin}. Without days, it is daily.
   */
  public static Optional<Window> parse(String text) {
    Matcher parts = FORM.matcher(text.strip());
    if (!parts.matches() || parts.group(2).equals(parts.group(3))) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new Window(
              days(Objects.requireNonNullElse(parts.group(1), "Mon-Sun")),
              LocalTime.parse(parts.group(2)),
              LocalTime.parse(parts.group(3).replace("24:00", "00:00")),
              ZoneId.of(parts.group(4))));
    } catch (DateTimeException invalid) {
      return Optional.empty();
    }
  }

  private static Set<DayOfWeek> days(String text) {
    Set<DayOfWeek> days = EnumSet.noneOf(DayOfWeek.class);
    for (String range : text.split(",", -1)) {
      List<DayOfWeek> ends =
          Stream.of(range.split("-", 2))
              .map(name -> DayOfWeek.of(NAMES.indexOf(name) + 1))
              .toList();
      Stream.iterate(ends.getFirst(), day -> day != ends.getLast(), day -> day.plus(1))
          .forEach(days::add);
      days.add(ends.getLast());
    }
    return days;
  }

  /** The start of the period that contains {@code now}; empty if the window is closed. */
  public Optional<Instant> openSince(Instant now) {
    LocalDate today = LocalDate.ofInstant(now, zone);
    return Stream.of(today, today.minusDays(1))
        .filter(day -> days.contains(day.getDayOfWeek()))
        .filter(day -> now.isBefore(at(end.isAfter(start) ? day : day.plusDays(1), end)))
        .map(day -> at(day, start))
        .filter(opens -> !opens.isAfter(now))
        .findFirst();
  }

  private Instant at(LocalDate day, LocalTime time) {
    return ZonedDateTime.of(day, time, zone).toInstant();
  }

  @Override
  public String toString() {
    String names =
        days.stream()
            .sorted()
            .map(day -> NAMES.get(day.getValue() - 1))
            .collect(Collectors.joining(",", "", " "));
    return (days.size() == NAMES.size() ? "" : names)
        + start
        + "-"
        + (end.equals(LocalTime.MIDNIGHT) ? "24:00" : end.toString())
        + " "
        + zone;
  }
}
