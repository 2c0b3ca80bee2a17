package dev.mainstay.server.accounts;

import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.RequestError;
import dev.mainstay.server.storage.Database;
import java.time.Clock;
import java.time.Duration;

/** Limits the guesses of passwords. The counts are in the database, so all instances share them. */
record SignInLimit(Database database, Clock clock) {
  private static final Duration WINDOW = Duration.ofMinutes(15);

  /** The lowest limit includes the address, so that one attacker cannot lock a user out. */
  private static final int FOR_USER_AT_ADDRESS = 5;

  private static final int FOR_ADDRESS = 30;
  private static final int FOR_USER = 100;

  /** Counts an attempt before its password is checked. Throws {@link Rejected} past a limit. */
  synchronized void count(String user, String address) {
    database.update(
        "DELETE FROM sign_in_attempts WHERE attempted_at < ?", clock.instant().minus(WINDOW));
    String count = "SELECT COUNT(*) AS n FROM sign_in_attempts WHERE ";
    if (database.number(count + "user_name = ? AND address = ?", user, address)
            >= FOR_USER_AT_ADDRESS
        || database.number(count + "address = ?", address) >= FOR_ADDRESS
        || database.number(count + "user_name = ?", user) >= FOR_USER) {
      throw new Rejected(
          RequestError.TOO_MANY_SIGN_INS,
          "too many attempts to sign in have failed",
          "Wait 15 minutes, then try again.");
    }
    database.update(
        "INSERT INTO sign_in_attempts VALUES (?, ?, ?)", user, address, clock.instant());
  }

  void succeeded(String user, String address) {
    database.update(
        "DELETE FROM sign_in_attempts WHERE user_name = ? AND address = ?", user, address);
  }
}
