package dev.mainstay.controller.volumes;

/** Explains why restic has failed. */
public final class ResticErrors {
  private ResticErrors() {}

  /** A clause for the exit {@code status} and the error output. */
  public static String describe(int status, String errors) {
    String first =
        errors
            .lines()
            .findFirst()
            .orElse("")
            .replaceFirst("^[{].*?\"message\":\"(.*)\"[}].*", "$1");
    return switch (status) {
      case 11 ->
          "another process has locked the repository; the lock of a dead process expires after 30"
              + " minutes";
      case 12 -> "the existing backups have another password";
      case 124 -> "the bucket does not respond: " + first;
      default -> "restic exited with status " + status + ": " + first;
    };
  }
}
