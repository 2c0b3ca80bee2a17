package dev.mainstay.server.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.storage.FileModes;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.statement.SqlStatement;
import org.postgresql.ds.PGSimpleDataSource;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteDataSource;
import org.sqlite.SQLiteJDBCLoader;

/**
 * A SQLite or PostgreSQL database with the current schema. Statements use {@code ?} for their
 * arguments, which may be strings, numbers, booleans, instants and enum constants. Rows are mapped
 * by lambdas, because JDBI's reflective mappers need a module that the packages do not contain.
 */
public final class Database implements AutoCloseable {
  /** The number of the last migration. */
  static final int SCHEMA = 5;

  private final HikariDataSource pool;
  private final Jdbi jdbi;

  private Database(DataSource source, int connections) {
    HikariConfig config = new HikariConfig();
    config.setDataSource(source);
    config.setMaximumPoolSize(connections);
    config.setMinimumIdle(1);
    this.pool = new HikariDataSource(config);
    this.jdbi = Jdbi.create(pool);
  }

  /** Opens or creates a SQLite database. Throws {@link Failure.Failed} if that fails. */
  public static Database sqlite(Path file) {
    loadSqlite(file);
    try {
      // SQLite gives its log files the permissions of this one.
      Files.createFile(file, FileModes.of(file, "rw-------"));
    } catch (IOException presentOrUnusable) {
      // The driver reports a file that it cannot use.
    }
    SQLiteConfig config = new SQLiteConfig();
    config.setJournalMode(SQLiteConfig.JournalMode.WAL);
    config.setTransactionMode(SQLiteConfig.TransactionMode.IMMEDIATE);
    config.setBusyTimeout(10_000);
    config.enforceForeignKeys(true);
    // A purged revision or a deleted secret must not stay in the free pages of the file.
    config.setPragma(SQLiteConfig.Pragma.SECURE_DELETE, "true");
    SQLiteDataSource source = new SQLiteDataSource(config);
    source.setUrl("jdbc:sqlite:" + file.toAbsolutePath().toUri());
    // With more connections, virtual threads would block their carriers while they wait for a
    // writer.
    return open(source, 1, file.toString());
  }

  /**
   * The driver unpacks its library beside {@code file}, because /tmp often forbids execution. The
   * driver does not delete that copy if a signal stops the process.
   */
  private static synchronized void loadSqlite(Path file) {
    try {
      Path unpacked = Files.createTempDirectory(file.toAbsolutePath().resolveSibling(""), "driver");
      try {
        System.setProperty("org.sqlite.tmpdir", unpacked.toString());
        SQLiteJDBCLoader.initialize();
      } finally {
        BundleCache.delete(unpacked);
      }
    } catch (Exception unusableOrInUse) {
      // The first connection reports a missing library. Windows cannot delete a loaded one.
    }
  }

  /**
   * Connects to PostgreSQL. Throws {@link Failure.Failed} if that fails.
   *
   * @param url {@code postgresql://USER@HOST:PORT/NAME}, with any parameters of the JDBC driver
   * @param password used if the URL has none
   */
  public static Database postgres(String url, Optional<String> password) {
    PGSimpleDataSource source = new PGSimpleDataSource();
    password.ifPresent(source::setPassword);
    Matcher parts =
        Pattern.compile(
                "(?:jdbc:)?postgres(?:ql)?://(?:([^:@/]+)(?::([^@/]*))?@)?([^/?@]+/[^?]+)(\\?.*)?")
            .matcher(url);
    try {
      if (!parts.matches()) {
        throw new IllegalArgumentException();
      }
      // A connection that dies silently must not block a run forever.
      source.setSocketTimeout(15);
      source.setUrl("jdbc:postgresql://" + parts.group(3) + Objects.toString(parts.group(4), ""));
      Optional.ofNullable(parts.group(1)).map(Database::decoded).ifPresent(source::setUser);
      Optional.ofNullable(parts.group(2)).map(Database::decoded).ifPresent(source::setPassword);
    } catch (IllegalArgumentException invalid) {
      throw new Failure.Usage(
          GeneralError.USAGE,
          "the database URL is not valid",
          "Use the form postgresql://USER@HOST:PORT/NAME. Set the password in"
              + " MAINSTAY_DATABASE_PASSWORD.");
    }
    return open(source, 16, parts.group(3));
  }

  private static String decoded(String text) {
    return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
  }

  private static Database open(DataSource source, int connections, String name) {
    try {
      long schema = schemaOf(source);
      if (schema > SCHEMA) {
        throw new Failure.Failed(
            StorageError.DATABASE_UNAVAILABLE,
            "the database " + name + " was written by a newer version of Mainstay",
            "Upgrade Mainstay. The database was not changed.");
      }
      if (schema < SCHEMA) {
        Flyway.configure()
            .dataSource(source)
            .locations("classpath:dev/mainstay/server/storage/migrations")
            .load()
            .migrate();
      }
      return new Database(source, connections);
    } catch (SQLException | FlywayException failed) {
      throw new Failure.Failed(
          StorageError.DATABASE_UNAVAILABLE,
          "cannot open the database " + name + ": " + failed.getMessage(),
          "Check that the database exists and that this user may write to it.");
    }
  }

  /** Flyway takes a second to start, so it runs only if a migration is missing. */
  private static long schemaOf(DataSource source) throws SQLException {
    try (var connection = source.getConnection();
        var statement = connection.createStatement()) {
      try (ResultSet row =
          statement.executeQuery(
              "SELECT MAX(CAST(version AS INTEGER)) FROM flyway_schema_history WHERE success")) {
        return row.next() ? row.getLong(1) : 0;
      } catch (SQLException noTable) {
        return 0;
      }
    }
  }

  public <T> List<T> list(String sql, Function<Row, T> mapper, Object... arguments) {
    return jdbi.withHandle(handle ->
        bind(handle.createQuery(sql), arguments)
            .map((row, _) -> mapper.apply(new Row(row)))
            .list());
  }

  public <T> Optional<T> first(String sql, Function<Row, T> mapper, Object... arguments) {
    return list(sql, mapper, arguments).stream().findFirst();
  }

  /** The text of each row, for a query with one column. */
  public List<String> texts(String sql, Object... arguments) {
    return jdbi.withHandle(
        handle -> bind(handle.createQuery(sql), arguments).mapTo(String.class).list());
  }

  /** The same for the first row. */
  public Optional<String> text(String sql, Object... arguments) {
    return texts(sql, arguments).stream().findFirst();
  }

  /** The same for a column with JSON. */
  public <T> Optional<T> document(String sql, Class<T> type, Object... arguments) {
    return text(sql, arguments).map(json -> Documents.read(json, type));
  }

  /** One entry for each row, by the text in the column {@code key}. */
  public <T> Map<String, T> map(
      String sql, String key, Function<Row, T> mapper, Object... arguments) {
    return list(sql, row -> Map.entry(row.text(key), mapper.apply(row)), arguments).stream()
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /** The value in the table {@code settings}. */
  public Optional<String> setting(String name) {
    return text("SELECT value FROM settings WHERE name = ?", name);
  }

  public void setSetting(String name, String value) {
    update(
        "INSERT INTO settings VALUES (?, ?) ON CONFLICT (name) DO UPDATE SET value ="
            + " excluded.value",
        name,
        value);
  }

  /** The column {@code n} of the first row, or zero. */
  public long number(String sql, Object... arguments) {
    return first(sql, row -> row.number("n"), arguments).orElse(0L);
  }

  /** Whether the statement changed a row. */
  public boolean update(String sql, Object... arguments) {
    return jdbi.withHandle(handle -> bind(handle.createUpdate(sql), arguments).execute()) > 0;
  }

  /**
   * Runs the statements of {@code work} on this thread in one transaction. It must not submit jobs,
   * because they need another connection.
   */
  public <T> T inTransaction(Supplier<T> work) {
    return jdbi.inTransaction(_ -> work.get());
  }

  /** The same for work without a result. */
  public void transaction(Runnable work) {
    jdbi.useTransaction(_ -> work.run());
  }

  private static <S extends SqlStatement<S>> S bind(S statement, Object[] arguments) {
    for (int i = 0; i < arguments.length; i++) {
      switch (arguments[i]) {
        case Instant time -> statement.bind(i, time.toEpochMilli());
        case Boolean flag -> statement.bind(i, flag ? 1L : 0L);
        case Number number -> statement.bind(i, number.longValue());
        case Enum<?> constant -> statement.bind(i, Words.of(constant));
        // PostgreSQL rejects null characters, which output from hosts may contain.
        default -> statement.bind(i, ((String) arguments[i]).replace('\0', '\uFFFD'));
      }
    }
    return statement;
  }

  Jdbi jdbi() {
    return jdbi;
  }

  /** For libraries that run their own statements. */
  public DataSource dataSource() {
    return pool;
  }

  @Override
  public void close() {
    pool.close();
  }

  /** Whether there is a row in {@code rows}, which is a table with an optional WHERE clause. */
  public boolean exists(String rows, Object... arguments) {
    return number("SELECT COUNT(*) AS n FROM " + rows, arguments) > 0;
  }
}
