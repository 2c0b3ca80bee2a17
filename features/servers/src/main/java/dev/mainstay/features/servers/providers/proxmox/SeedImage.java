package dev.mainstay.features.servers.providers.proxmox;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Writes cloud-init's NoCloud seed as an ISO 9660 image (ECMA-119) with one directory. */
final class SeedImage {
  private static final int SECTOR = 2048;
  private static final int DESCRIPTOR = 16;
  private static final int PATH_TABLES = 18;
  private static final int ROOT = 20;

  /** Linux reads ahead, and some tools refuse a smaller image. */
  private static final int PADDING = 32;

  private SeedImage() {}

  /** Linux shows the names in lower case, and without the suffix that the standard requires. */
  static byte[] of(Map<String, String> files) {
    int size =
        ROOT
            + 1
            + PADDING
            + files.values().stream()
                .mapToInt(text -> Math.ceilDiv(text.getBytes(UTF_8).length, SECTOR))
                .sum();
    ByteBuffer image = ByteBuffer.allocate(size * SECTOR);
    image.put(DESCRIPTOR * SECTOR, descriptor(size));
    image.position((DESCRIPTOR + 1) * SECTOR).put((byte) 255).put("CD001\1".getBytes(UTF_8));
    image.put(PATH_TABLES * SECTOR, new byte[] {1, 0, ROOT, 0, 0, 0, 1, 0});
    image.put((PATH_TABLES + 1) * SECTOR, new byte[] {1, 0, 0, 0, 0, ROOT, 0, 1});
    image.position(ROOT * SECTOR).put(entry("\0", ROOT, SECTOR)).put(entry("\1", ROOT, SECTOR));
    int next = ROOT + 1;
    for (Map.Entry<String, String> file : new TreeMap<>(files).entrySet()) {
      byte[] content = file.getValue().getBytes(UTF_8);
      image
          .put(entry(file.getKey().toUpperCase(Locale.ROOT) + ".;1", next, content.length))
          .put(next * SECTOR, content);
      next += Math.ceilDiv(content.length, SECTOR);
    }
    return image.array();
  }

  /** The primary volume descriptor, section 8.4. */
  private static byte[] descriptor(int sectors) {
    return ByteBuffer.allocate(SECTOR)
        .put("\1CD001\1\0%32s%-32s".formatted("", "CIDATA").getBytes(UTF_8))
        .position(80)
        .put(bothOrders(sectors, 4))
        .position(120)
        .put(bothOrders(1, 2))
        .put(bothOrders(1, 2))
        .put(bothOrders(SECTOR, 2))
        .put(bothOrders(10, 4))
        .putInt(Integer.reverseBytes(PATH_TABLES))
        .putInt(0)
        .putInt(PATH_TABLES + 1)
        .putInt(0)
        .put(entry("\0", ROOT, SECTOR))
        .put((" ".repeat(623) + ("0".repeat(16) + "\0").repeat(4) + "\1").getBytes(UTF_8))
        .array();
  }

  /** A directory record, section 9.1. */
  private static byte[] entry(String name, int sector, int length) {
    int size = (34 + name.length()) / 2 * 2;
    return ByteBuffer.allocate(size)
        .put((byte) size)
        .position(2)
        .put(bothOrders(sector, 4))
        .put(bothOrders(length, 4))
        .put(new byte[] {70, 1, 1})
        .position(25)
        .put((byte) (sector == ROOT ? 2 : 0))
        .position(28)
        .put(bothOrders(1, 2))
        .put((byte) name.length())
        .put(name.getBytes(UTF_8))
        .array();
  }

  private static byte[] bothOrders(int value, int width) {
    byte[] bytes = new byte[2 * width];
    for (int i = 0; i < width; i++) {
      bytes[i] = (byte) (value >> (8 * i));
      bytes[2 * width - 1 - i] = bytes[i];
    }
    return bytes;
  }
}
