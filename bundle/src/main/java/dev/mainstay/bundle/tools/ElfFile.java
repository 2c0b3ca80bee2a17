package dev.mainstay.bundle.tools;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A dynamically linked, 64-bit, little-endian ELF file; see elf(5).
 *
 * <p>To give a binary another loader and library path, {@link #relocated} appends one read-only
 * segment with the loader's path and a longer copy of the dynamic string table. Nothing else moves.
 * The segment takes the program header of a note, which is not needed at run time, and the library
 * path takes one of the spare entries that the GNU linker leaves in the dynamic section.
 */
final class ElfFile {
  private static final int MAGIC = 0x464c457f;
  private static final int CLASS_64_LITTLE_ENDIAN = 0x0102;
  private static final int E_PHOFF = 32;
  private static final int E_SHOFF = 40;
  private static final int E_PHNUM = 56;
  private static final int E_SHNUM = 60;
  private static final int E_SHSTRNDX = 62;
  private static final int HEADER_SIZE = 56;
  private static final int TAG_SIZE = 16;
  private static final int PT_LOAD = 1;
  private static final int PT_DYNAMIC = 2;
  private static final int PT_INTERP = 3;
  private static final int PT_NOTE = 4;
  private static final int PF_R = 4;
  private static final long DT_NULL = 0;
  private static final long DT_NEEDED = 1;
  private static final long DT_STRTAB = 5;
  private static final long DT_STRSZ = 10;
  private static final long DT_RPATH = 15;
  private static final long DT_RUNPATH = 29;

  private record Segment(
      int type, int flags, long offset, long address, long fileSize, long memorySize, long align) {}

  private final Path file;
  private final ByteBuffer bytes;
  private final List<Segment> segments = new ArrayList<>();

  ElfFile(Path file) throws IOException {
    this.file = file;
    this.bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
    if (bytes.limit() < 64
        || bytes.getInt(0) != MAGIC
        || bytes.getShort(4) != CLASS_64_LITTLE_ENDIAN) {
      throw unusable("it is damaged or is not a 64-bit little-endian ELF binary");
    }
    for (int i = 0; i < bytes.getShort(E_PHNUM); i++) {
      int at = Math.toIntExact(bytes.getLong(E_PHOFF)) + i * HEADER_SIZE;
      segments.add(
          new Segment(
              bytes.getInt(at),
              bytes.getInt(at + 4),
              bytes.getLong(at + 8),
              bytes.getLong(at + 16),
              bytes.getLong(at + 32),
              bytes.getLong(at + 40),
              bytes.getLong(at + 48)));
    }
  }

  /** The names of the libraries that it is linked against. */
  List<String> needed() throws IOException {
    String strings = new String(strings(), StandardCharsets.ISO_8859_1);
    return tags(DT_NEEDED).stream()
        .map(this::value)
        .map(start -> strings.substring(start, strings.indexOf('\0', start)))
        .toList();
  }

  /**
   * The file's content with another loader and library directory. The directory is a DT_RPATH,
   * which unlike DT_RUNPATH also applies to the libraries' own dependencies.
   */
  byte[] relocated(String loader, String libraries) throws IOException {
    byte[] interpreter = (loader + "\0").getBytes(StandardCharsets.UTF_8);
    byte[] strings = strings();
    byte[] path = (libraries + "\0").getBytes(StandardCharsets.UTF_8);
    int size = interpreter.length + strings.length + path.length;
    Segment lastLoad = last(PT_LOAD);
    long align = lastLoad.align();
    int offset = bytes.limit();
    // The address and the file offset of a segment must be equal modulo its alignment.
    long address =
        Math.ceilDiv(lastLoad.address() + lastLoad.memorySize(), align) * align + offset % align;

    ByteBuffer out = ByteBuffer.allocate(offset + size).order(ByteOrder.LITTLE_ENDIAN);
    out.put(bytes.duplicate()).put(interpreter).put(strings).put(path);
    out.putLong(tag(DT_STRTAB) + 8, address + interpreter.length);
    out.putLong(tag(DT_STRSZ) + 8, (long) strings.length + path.length);
    int slot = slotForLibraryPath();
    out.putLong(slot, DT_RPATH).putLong(slot + 8, strings.length);

    List<Segment> headers = new ArrayList<>(segments);
    headers.set(
        headers.indexOf(last(PT_INTERP)),
        new Segment(PT_INTERP, PF_R, offset, address, interpreter.length, interpreter.length, 1));
    headers.remove(last(PT_NOTE));
    // Loadable segments must be listed in the order of their addresses.
    headers.add(
        headers.indexOf(lastLoad) + 1,
        new Segment(PT_LOAD, PF_R, offset, address, size, size, align));
    out.position(Math.toIntExact(bytes.getLong(E_PHOFF)));
    for (Segment header : headers) {
      out.putInt(header.type()).putInt(header.flags()).putLong(header.offset());
      out.putLong(header.address()).putLong(header.address());
      out.putLong(header.fileSize()).putLong(header.memorySize()).putLong(header.align());
    }
    return out.array();
  }

  /** The file's content without what no segment covers: the symbol table and section headers. */
  byte[] stripped() {
    long end =
        segments.stream().mapToLong(one -> one.offset() + one.fileSize()).max().orElseThrow();
    return ByteBuffer.wrap(Arrays.copyOf(bytes.array(), Math.toIntExact(end)))
        .putLong(E_SHOFF, 0)
        .putShort(E_SHNUM, (short) 0)
        .putShort(E_SHSTRNDX, (short) 0)
        .array();
  }

  private int slotForLibraryPath() throws IOException {
    List<Integer> existing = new ArrayList<>(tags(DT_RUNPATH));
    existing.addAll(tags(DT_RPATH));
    if (!existing.isEmpty()) {
      return existing.getFirst();
    }
    // One DT_NULL must remain to end the section.
    List<Integer> spare = tags(DT_NULL);
    if (spare.size() < 2) {
      throw unusable("its ELF dynamic section has no room for a library path");
    }
    return spare.getFirst();
  }

  private byte[] strings() throws IOException {
    long address = bytes.getLong(tag(DT_STRTAB) + 8);
    for (Segment segment : segments) {
      long inside = address - segment.address();
      if (segment.type() == PT_LOAD && inside >= 0 && inside < segment.fileSize()) {
        byte[] strings = new byte[value(tag(DT_STRSZ))];
        bytes.get(Math.toIntExact(segment.offset() + inside), strings);
        return strings;
      }
    }
    throw notDynamic("the ELF dynamic string table");
  }

  private Segment last(int type) throws IOException {
    Optional<Segment> found =
        segments.reversed().stream().filter(segment -> segment.type() == type).findFirst();
    return found.orElseThrow(() -> notDynamic("ELF segment type " + type));
  }

  /** The file offsets of the dynamic entries with {@code tag}. */
  private List<Integer> tags(long tag) throws IOException {
    Segment dynamic = last(PT_DYNAMIC);
    List<Integer> found = new ArrayList<>();
    for (long i = 0; i < dynamic.fileSize(); i += TAG_SIZE) {
      int at = Math.toIntExact(dynamic.offset() + i);
      if (bytes.getLong(at) == tag) {
        found.add(at);
      }
    }
    return found;
  }

  private int tag(long tag) throws IOException {
    return tags(tag).stream().findFirst().orElseThrow(() -> notDynamic("ELF dynamic tag " + tag));
  }

  private int value(int entry) {
    return Math.toIntExact(bytes.getLong(entry + 8));
  }

  private IOException notDynamic(String missing) {
    return unusable(
        "it is damaged or is not a dynamically linked binary (" + missing + " is missing)");
  }

  private IOException unusable(String why) {
    return new IOException("cannot prepare " + file + " for the bundle: " + why);
  }
}
