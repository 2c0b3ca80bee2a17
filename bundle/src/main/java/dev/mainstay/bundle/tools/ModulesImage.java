package dev.mainstay.bundle.tools;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Removes classes from {@code lib/modules}, the jimage file of a little-endian Java runtime.
 *
 * <p>The file is an index followed by the content of all resources. The index has a header, the two
 * tables of a perfect hash, the attributes of each resource, and strings; see imageFile.hpp in
 * OpenJDK. The index keeps its layout. The slot of a removed resource points to the empty
 * attributes at offset 0, so that a lookup does not find it. The other resources move up, and their
 * smaller offsets fit into the bytes of the old ones.
 */
final class ModulesImage {
  private static final int MAGIC = 0xcafedada;
  private static final int VERSION = 0x10000;
  private static final int HEADER_SIZE = 28;
  private static final int TABLE_LENGTH = 16;
  private static final int ATTRIBUTES_SIZE = 20;
  private static final int STRINGS_SIZE = 24;

  private static final int MODULE = 1;
  private static final int PARENT = 2;
  private static final int BASE = 3;
  private static final int OFFSET = 5;
  private static final int COMPRESSED_SIZE = 6;
  private static final int SIZE = 7;

  private final ByteBuffer index;
  private final int slots;
  private final int attributes;
  private final int strings;

  /** A big-endian number in the index. An attribute that is 0 is not stored, and has no bytes. */
  private record Attribute(int position, int length) {}

  private ModulesImage(FileChannel file) throws IOException {
    ByteBuffer header = read(file, HEADER_SIZE);
    if (header.getInt(0) != MAGIC || header.getInt(4) != VERSION) {
      throw new IOException("cannot prepare the Java runtime: lib/modules has an unknown format");
    }
    slots = HEADER_SIZE + header.getInt(TABLE_LENGTH) * Integer.BYTES;
    attributes = slots + header.getInt(TABLE_LENGTH) * Integer.BYTES;
    strings = attributes + header.getInt(ATTRIBUTES_SIZE);
    index = read(file, strings + header.getInt(STRINGS_SIZE));
  }

  /**
   * Copies the image {@code from} to the new file {@code to}.
   *
   * @param keeps receives a name without its extension, such as {@code java.base/java/lang/Object}
   */
  static void trim(Path from, Path to, Predicate<String> keeps) throws IOException {
    try (FileChannel in = FileChannel.open(from);
        FileChannel out =
            FileChannel.open(to, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      new ModulesImage(in).copy(in, out, keeps);
    }
  }

  private void copy(FileChannel in, FileChannel out, Predicate<String> keeps) throws IOException {
    List<Integer> kept = new ArrayList<>();
    for (int slot = slots; slot < attributes; slot += Integer.BYTES) {
      int resource = index.getInt(slot);
      if (keeps.test(name(resource))) {
        kept.add(resource);
      } else {
        index.putInt(slot, 0);
      }
    }
    // An empty resource has the same offset as the next one.
    kept.sort(
        Comparator.<Integer>comparingLong(one -> get(one, OFFSET)).thenComparingLong(this::size));
    out.position(index.capacity());
    for (int resource : kept) {
      long start = index.capacity() + get(resource, OFFSET);
      set(resource, OFFSET, out.position() - index.capacity());
      if (in.transferTo(start, size(resource), out) != size(resource)) {
        throw new IOException("cannot prepare the Java runtime: lib/modules is truncated");
      }
    }
    out.position(0);
    for (index.rewind(); index.hasRemaining(); ) {
      out.write(index);
    }
  }

  private String name(int resource) {
    String parent = string(resource, PARENT);
    return string(resource, MODULE)
        + (parent.isEmpty() ? "/" : "/" + parent + "/")
        + string(resource, BASE);
  }

  private long size(int resource) {
    long compressed = get(resource, COMPRESSED_SIZE);
    return compressed == 0 ? get(resource, SIZE) : compressed;
  }

  private String string(int resource, int kind) {
    int start = strings + Math.toIntExact(get(resource, kind));
    int end = start;
    while (index.get(end) != 0) {
      end++;
    }
    return StandardCharsets.UTF_8.decode(index.slice(start, end - start)).toString();
  }

  private long get(int resource, int kind) {
    Attribute attribute = find(resource, kind);
    long value = 0;
    for (int i = 0; i < attribute.length(); i++) {
      value = (value << Byte.SIZE) | Byte.toUnsignedInt(index.get(attribute.position() + i));
    }
    return value;
  }

  private void set(int resource, int kind, long value) {
    Attribute attribute = find(resource, kind);
    for (int i = 0; i < attribute.length(); i++) {
      index.put(
          attribute.position() + i, (byte) (value >> (Byte.SIZE * (attribute.length() - 1 - i))));
    }
  }

  /** Each attribute starts with five bits for its kind and three for its length minus one. */
  private Attribute find(int resource, int kind) {
    int at = attributes + resource;
    while (true) {
      int first = Byte.toUnsignedInt(index.get(at));
      if (first >> 3 == 0) {
        return new Attribute(at, 0);
      }
      Attribute attribute = new Attribute(at + 1, (first & 7) + 1);
      if (first >> 3 == kind) {
        return attribute;
      }
      at = attribute.position() + attribute.length();
    }
  }

  private static ByteBuffer read(FileChannel file, int size) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    while (bytes.hasRemaining()) {
      if (file.read(bytes, bytes.position()) < 0) {
        throw new IOException("cannot prepare the Java runtime: lib/modules is truncated");
      }
    }
    return bytes;
  }
}
