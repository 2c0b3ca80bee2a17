package dev.mainstay.cluster.etcd.contents;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * The database file of etcd, in version 2 of bbolt's format: a B+ tree of pages. It is read one
 * page at a time.
 */
final class BoltFile {
  private static final int MAGIC = 0xED0CDAED;
  private static final int HEADER = 16;
  private static final int ELEMENT = 16;
  private static final int BRANCH = 1;
  private static final int META_SIZE = 80;
  private static final int META_PAGE_SIZE = 24;
  private static final int META_ROOT = 32;
  private static final int META_TRANSACTION = 64;

  private final FileChannel file;
  private final int pageSize;
  private final long root;

  BoltFile(FileChannel file) throws IOException {
    this.file = file;
    ByteBuffer first = read(0, META_SIZE);
    if (first.getInt(HEADER) != MAGIC || first.getInt(HEADER + 4) != 2) {
      throw new IOException("it is not a database of etcd");
    }
    pageSize = first.getInt(META_PAGE_SIZE);
    ByteBuffer second = read(pageSize, META_SIZE);
    root =
        (second.getLong(META_TRANSACTION) > first.getLong(META_TRANSACTION) ? second : first)
            .getLong(META_ROOT);
  }

  /**
   * Passes each key of {@code bucket} and its value to {@code visitor}, in the order of the keys.
   */
  void forEach(String bucket, BiConsumer<ByteBuffer, ByteBuffer> visitor) throws IOException {
    Map<ByteBuffer, ByteBuffer> buckets = new HashMap<>();
    visit(page(root), buckets::put);
    ByteBuffer header = buckets.get(UTF_8.encode(bucket));
    if (header == null) {
      throw new IOException("it has no bucket " + bucket);
    }
    // A small bucket has its only page behind its header.
    long id = header.getLong(0);
    visit(id == 0 ? slice(header, HEADER, header.limit() - HEADER) : page(id), visitor);
  }

  private void visit(ByteBuffer page, BiConsumer<ByteBuffer, ByteBuffer> visitor)
      throws IOException {
    for (int i = 0; i < Short.toUnsignedInt(page.getShort(10)); i++) {
      int element = HEADER + i * ELEMENT;
      if (page.getShort(8) == BRANCH) {
        visit(page(page.getLong(element + 8)), visitor);
      } else {
        int key = element + page.getInt(element + 4);
        int keySize = page.getInt(element + 8);
        visitor.accept(
            slice(page, key, keySize), slice(page, key + keySize, page.getInt(element + 12)));
      }
    }
  }

  private ByteBuffer page(long id) throws IOException {
    ByteBuffer page = read(id * pageSize, pageSize);
    int overflow = page.getInt(12);
    return overflow == 0 ? page : read(id * pageSize, Math.multiplyExact(overflow + 1, pageSize));
  }

  private ByteBuffer read(long position, int size) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    while (bytes.hasRemaining()) {
      if (file.read(bytes, position + bytes.position()) < 0) {
        throw new EOFException("it is truncated");
      }
    }
    return bytes;
  }

  private static ByteBuffer slice(ByteBuffer bytes, int start, int size) {
    return bytes.slice(start, size).order(ByteOrder.LITTLE_ENDIAN);
  }
}
