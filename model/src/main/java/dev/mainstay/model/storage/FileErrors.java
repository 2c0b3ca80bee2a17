package dev.mainstay.model.storage;

import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/** Describes failed file operations. The JDK's own message is often only the path of the file. */
public final class FileErrors {
  /** What to do about a file that cannot be written. */
  public static final String WRITE_ADVICE =
      "Check that the directory exists, is writable and has free space.";

  private FileErrors() {}

  /**
   * Why the operation failed, as in "permission denied", for a message that already has the path.
   */
  public static String reason(Exception failure) {
    return switch (failure) {
      case UncheckedIOException wrapper when wrapper.getCause() != null ->
          reason(wrapper.getCause());
      case AccessDeniedException _ -> "permission denied";
      case NoSuchFileException _ -> "no such file or directory";
      case NotDirectoryException _ -> "not a directory";
      case FileAlreadyExistsException exists -> exists.getFile() + " already exists";
      case CharacterCodingException _ -> "it is not UTF-8 text";
      case FileSystemException other when other.getReason() != null -> other.getReason();
      default -> failure.getMessage() == null ? failure.toString() : failure.getMessage();
    };
  }
}
