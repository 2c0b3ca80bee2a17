import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.constant.ClassDesc;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/**
 * Prepares copies of jars for the JDK's class cache; dev/learn.sh and ./package run it. The JDK
 * does not cache classes from signed jars, or classes in the Java 5 format that picocli uses. A
 * signed manifest is also slow to read, and OpenJDK does not require security providers to be
 * signed.
 */
final class PrepareJars {
  /** The first format whose classes say the types of their frames, so that linking is quick. */
  private static final int WITH_FRAMES = ClassFile.JAVA_6_VERSION;

  public static void main(String[] jars) throws IOException {
    for (String jar : jars) {
      try (FileSystem zip = FileSystems.newFileSystem(Path.of(jar))) {
        unsign(zip);
        renew(zip);
        addGroovyStub(zip);
      }
    }
  }

  /**
   * picocli looks for Groovy at every start, and the JDK opens all jars to find out that it is
   * missing. That is a fifth of a short command's time. An empty class ends the search early.
   */
  private static void addGroovyStub(FileSystem zip) throws IOException {
    if (Files.isDirectory(zip.getPath("picocli"))) {
      Files.write(
          Files.createDirectories(zip.getPath("groovy/lang")).resolve("Closure.class"),
          ClassFile.of().build(ClassDesc.of("groovy.lang.Closure"), _ -> {}));
      // new entries get the current time, but a commit must always give the same packages
      FileTime fixed = Files.getLastModifiedTime(zip.getPath("picocli/CommandLine.class"));
      for (String entry : List.of("groovy", "groovy/lang", "groovy/lang/Closure.class")) {
        Files.getFileAttributeView(zip.getPath(entry), BasicFileAttributeView.class)
            .setTimes(fixed, fixed, fixed);
      }
    }
  }

  private static void unsign(FileSystem zip) throws IOException {
    Path folder = zip.getPath("META-INF");
    List<Path> signatures = new ArrayList<>();
    if (Files.isDirectory(folder)) {
      try (DirectoryStream<Path> found = Files.newDirectoryStream(folder, "*.{SF,RSA,DSA,EC}")) {
        found.forEach(signatures::add);
      }
    }
    if (signatures.isEmpty()) {
      return;
    }
    for (Path signature : signatures) {
      Files.delete(signature);
    }
    Path file = folder.resolve("MANIFEST.MF");
    Manifest manifest;
    try (InputStream in = Files.newInputStream(file)) {
      manifest = new Manifest(in);
    }
    manifest.getEntries().clear();
    try (OutputStream out = Files.newOutputStream(file)) {
      manifest.write(out);
    }
  }

  private static void renew(FileSystem zip) throws IOException {
    List<Path> classes;
    try (Stream<Path> all = Files.walk(zip.getPath("/"))) {
      classes = all.filter(file -> file.toString().endsWith(".class")).toList();
    }
    ClassFile format =
        ClassFile.of(
            ClassFile.ClassHierarchyResolverOption.of(
                ClassHierarchyResolver.ofResourceParsing(type -> open(zip, type))
                    .orElse(ClassHierarchyResolver.defaultResolver())),
            ClassFile.StackMapsOption.GENERATE_STACK_MAPS);
    ClassTransform version =
        (target, part) -> {
          if (part instanceof ClassFileVersion) {
            target.withVersion(ClassFile.JAVA_8_VERSION, 0);
          } else {
            target.with(part);
          }
        };
    // code that is taken over as it is gets no frames
    ClassTransform whole =
        version.andThen(ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL));
    for (Path file : classes) {
      byte[] bytes = Files.readAllBytes(file);
      // the major version, before anything is parsed: nearly no class is that old
      if (((bytes[6] & 0xff) << 8 | bytes[7] & 0xff) < WITH_FRAMES) {
        ClassModel old = format.parse(bytes);
        Files.write(file, format.transformClass(old, whole));
      }
    }
  }

  private static InputStream open(FileSystem zip, ClassDesc type) {
    String name = type.descriptorString();
    Path file = zip.getPath(name.substring(1, name.length() - 1) + ".class");
    try {
      return Files.exists(file) ? Files.newInputStream(file) : null;
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }
}
