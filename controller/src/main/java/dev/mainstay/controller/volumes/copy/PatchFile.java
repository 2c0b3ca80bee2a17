package dev.mainstay.controller.volumes.copy;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Makes the content of a large file's copy equal again. A database changes few pages of each file,
 * and comparing them is much faster than writing them all.
 */
final class PatchFile {
  private static final int BUFFER = 256 * 1024;
  private static final int PIECE = 16 * 1024;

  /** Writers wait while a range of their file is cloned. */
  private static final long RANGE = 32 << 20;

  private PatchFile() {}

  /**
   * For a file system with reflinks, where {@code transferTo} clones. XFS skips the extents that
   * both files share already. For a fragmented file, that is ten times as fast as a new clone.
   */
  static void reclone(Path source, Path copy, Runnable check) throws IOException {
    try (FileChannel from =
            FileChannel.open(source, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
        FileChannel to =
            FileChannel.open(
                copy,
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS)) {
      to.truncate(from.size());
      for (long end = from.size(); to.position() < end; ) {
        check.run();
        if (from.transferTo(to.position(), RANGE, to) == 0) {
          return;
        }
      }
    }
  }

  /** {@code check} is called often, and may throw. */
  static void patch(Path source, Path copy, Runnable check) throws IOException {
    try (Arena arena = Arena.ofConfined();
        FileChannel from =
            FileChannel.open(source, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
        FileChannel to =
            FileChannel.open(
                copy,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS)) {
      ByteBuffer wanted = arena.allocate(BUFFER, 4096).asByteBuffer();
      ByteBuffer found = arena.allocate(BUFFER, 4096).asByteBuffer();
      long size = from.size();
      // A hole at the end stays a hole.
      if (to.truncate(size).size() < size) {
        to.write(ByteBuffer.allocate(1), size - 1);
      }
      for (long start = 0; start < size; start += BUFFER) {
        check.run();
        int length = Math.min(read(from, wanted, start), read(to, found, start));
        for (int offset = 0; offset < length; offset += PIECE) {
          ByteBuffer piece = wanted.slice(offset, Math.min(PIECE, length - offset));
          if (piece.mismatch(found.slice(offset, piece.limit())) >= 0) {
            while (piece.hasRemaining()) {
              to.write(piece, start + offset + piece.position());
            }
          }
        }
      }
    }
  }

  private static int read(FileChannel file, ByteBuffer buffer, long start) throws IOException {
    buffer.clear();
    int count = 0;
    while (buffer.hasRemaining() && count >= 0) {
      count = file.read(buffer, start + buffer.position());
    }
    return buffer.position();
  }
}
