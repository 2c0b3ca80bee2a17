package dev.mainstay.cluster.etcd.contents;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The texts and nested messages of a Protocol Buffers message, by their field numbers. */
record Protobuf(Map<Integer, List<ByteBuffer>> fields) {
  /** Skips numbers. Throws {@link IllegalArgumentException} if {@code message} is malformed. */
  static Protobuf of(ByteBuffer message) {
    Map<Integer, List<ByteBuffer>> fields = new HashMap<>();
    ByteBuffer rest = message.slice();
    while (rest.hasRemaining()) {
      int tag = (int) varint(rest);
      switch (tag & 7) {
        case 0 -> varint(rest);
        case 1 -> rest.position(rest.position() + Long.BYTES);
        case 2 -> {
          int size = (int) varint(rest);
          int start = rest.position();
          rest.position(start + size);
          fields.computeIfAbsent(tag >>> 3, _ -> new ArrayList<>()).add(rest.slice(start, size));
        }
        case 5 -> rest.position(rest.position() + Integer.BYTES);
        default -> throw new IllegalArgumentException("unknown wire type");
      }
    }
    return new Protobuf(fields);
  }

  private static long varint(ByteBuffer bytes) {
    long value = 0;
    for (int shift = 0; bytes.hasRemaining(); shift += 7) {
      byte next = bytes.get();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new IllegalArgumentException("truncated number");
  }

  List<ByteBuffer> all(int field) {
    return fields.getOrDefault(field, List.of());
  }

  /** Empty bytes if the field is not set. */
  ByteBuffer bytes(int field) {
    return all(field).stream().findFirst().orElseGet(() -> ByteBuffer.allocate(0));
  }

  static String text(ByteBuffer bytes) {
    return UTF_8.decode(bytes.slice()).toString();
  }
}
