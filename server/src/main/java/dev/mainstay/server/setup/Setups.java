package dev.mainstay.server.setup;

import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.RequestError;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Documents;
import dev.mainstay.server.storage.Row;
import dev.mainstay.server.storage.Vault;
import java.util.List;
import java.util.function.UnaryOperator;

/** The unfinished setups. Each is one encrypted setting, because it contains a private key. */
public record Setups(Database database, Vault vault) {
  private static final String PREFIX = "setup ";

  public List<Setup> list() {
    return database.list(
        "SELECT * FROM settings WHERE name LIKE ? ORDER BY name", this::read, PREFIX + "%");
  }

  /** Throws {@link Rejected} if it does not exist. */
  public Setup get(String id) {
    return database
        .first("SELECT * FROM settings WHERE name = ?", this::read, PREFIX + id)
        .orElseThrow(() ->
            new Rejected(
                RequestError.RESOURCE_NOT_FOUND,
                "this setup was finished or discarded",
                "Look for its cluster in the fleet, or select Add a cluster to start again."));
  }

  void add(Setup setup) {
    database.update("INSERT INTO settings VALUES (?, ?)", PREFIX + setup.id(), sealed(setup));
  }

  /** Changes a setup in a transaction, and returns the result. */
  Setup change(String id, UnaryOperator<Setup> change) {
    return database.inTransaction(() -> {
      database.update("UPDATE settings SET value = value WHERE name = ?", PREFIX + id);
      Setup changed = change.apply(get(id));
      database.update("UPDATE settings SET value = ? WHERE name = ?", sealed(changed), PREFIX + id);
      return changed;
    });
  }

  void delete(String id) {
    database.update("DELETE FROM settings WHERE name = ?", PREFIX + id);
  }

  private String sealed(Setup setup) {
    return vault.seal(PREFIX + setup.id(), Documents.write(setup));
  }

  private Setup read(Row row) {
    return Documents.read(vault.unseal(row.text("name"), row.text("value")), Setup.class);
  }
}
