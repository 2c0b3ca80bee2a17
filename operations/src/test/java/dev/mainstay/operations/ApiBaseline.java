package dev.mainstay.operations;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.AccessFlags;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.ExceptionsAttribute;
import java.lang.classfile.attribute.SignatureAttribute;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The signatures of a release as text, and class files without code that have those signatures.
 *
 * <pre>
 * CLASS FLAGS SUPERCLASS INTERFACES GENERIC_SIGNATURE
 *  MEMBER FLAGS DESCRIPTOR EXCEPTIONS GENERIC_SIGNATURE
 * </pre>
 *
 * <p>Flags are hexadecimal, as in a class file, and a hyphen is an empty column.
 */
final class ApiBaseline {
  private static final String PREFIX = "dev/mainstay/";
  private static final Pattern OWN_CLASS = Pattern.compile(PREFIX + "[\\w/$]+");
  private static final Pattern DOCUMENTED = Pattern.compile("`((?:[a-z]+\\.)*[A-Z]\\w+)");

  private static final Pattern CODE = Pattern.compile("`[^`\n]+`");

  private ApiBaseline() {}

  /**
   * Describes the classes and members that the manual names. Arguments: docs/library.md, and the
   * file to write.
   */
  public static void main(String[] arguments) throws IOException {
    Path file = Path.of(arguments[0]);
    String page = Files.readString(file).split("## Internal", 2)[0];
    String example = Files.readString(file.resolveSibling("examples/ApplyCluster.java"));
    String code =
        CODE.matcher(page).results().map(MatchResult::group).collect(Collectors.joining())
            + example.replaceAll("(?m)^ *(//|/[*]).*", "");
    Deque<String> pending = new ArrayDeque<>();
    DOCUMENTED
        .matcher(page + example.replace("import dev.mainstay.", "`"))
        .results()
        .forEach(name ->
            Stream.of("", "operations/", "operations/run/")
                .forEach(in -> pending.add(PREFIX + in + name.group(1).replace('.', '/'))));
    Map<String, String> classes = new TreeMap<>();
    while (!pending.isEmpty()) {
      String name = pending.removeFirst();
      if (classes.containsKey(name)) {
        continue;
      }
      classFile(name)
          .map(ClassFile.of()::parse)
          .ifPresent(type -> {
            String text = describe(type, code);
            classes.put(name, text);
            OWN_CLASS.matcher(text).results().forEach(used -> pending.add(used.group()));
            type.findAttribute(Attributes.innerClasses()).stream()
                .flatMap(all -> all.classes().stream())
                .filter(nested -> isVisible(nested.flagsMask()))
                .map(nested -> nested.innerClass().asInternalName())
                .filter(nested -> nested.startsWith(name + "$") && names(code, simpleName(nested)))
                .forEach(pending::add);
          });
    }
    Files.write(Path.of(arguments[1]), classes.values());
  }

  /** The class file on the class path; empty if there is none. */
  static Optional<byte[]> classFile(String name) throws IOException {
    try (InputStream in = ApiBaseline.class.getResourceAsStream("/" + name + ".class")) {
      return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
    }
  }

  private static boolean isVisible(int flags) {
    return (flags & (ClassFile.ACC_PUBLIC | ClassFile.ACC_PROTECTED)) != 0
        && (flags & ClassFile.ACC_SYNTHETIC) == 0;
  }

  private static boolean names(String code, String name) {
    return Pattern.compile("\\b" + Pattern.quote(name) + "\\b").matcher(code).find();
  }

  private static String simpleName(String type) {
    return type.replaceFirst(".*[/$]", "");
  }

  /** A record can gain components, so its constructor counts only if the manual calls it. */
  private static boolean isNamed(ClassModel type, MethodModel method, String code) {
    String name = simpleName(type.thisClass().asInternalName());
    if (!method.methodName().equalsString("<init>")) {
      return names(code, method.methodName().stringValue())
          || method.flags().has(AccessFlag.ABSTRACT);
    }
    return type.findAttribute(Attributes.record()).isEmpty()
        ? names(code, name)
        : Pattern.compile("new [\\w.]*\\b" + name + "[(]").matcher(code).find();
  }

  private static String describe(ClassModel type, String code) {
    Stream<String> fields =
        type.fields().stream()
            .filter(field ->
                isVisible(field.flags().flagsMask())
                    && names(code, field.fieldName().stringValue()))
            .map(field ->
                line(field.fieldName(), field.flags(), field.fieldType(), List.of(), field));
    Stream<String> methods =
        type.methods().stream()
            .filter(method -> isVisible(method.flags().flagsMask()) && isNamed(type, method, code))
            .map(method ->
                line(
                    method.methodName(),
                    method.flags(),
                    method.methodType(),
                    method
                        .findAttribute(Attributes.exceptions())
                        .map(ExceptionsAttribute::exceptions)
                        .orElse(List.of()),
                    method));
    return line(
            type.thisClass().name(),
            type.flags(),
            type.superclass().orElseThrow().name(),
            type.interfaces(),
            type)
        + Stream.concat(fields, methods).sorted().map("\n "::concat).collect(Collectors.joining());
  }

  private static String line(
      CharSequence name,
      AccessFlags flags,
      CharSequence type,
      List<ClassEntry> classes,
      AttributedElement element) {
    String names =
        classes.stream().map(ClassEntry::asInternalName).collect(Collectors.joining(","));

    return String.join(
        " ",
        name,
        Integer.toHexString(flags.flagsMask()),
        type,
        names.isEmpty() ? "-" : names,
        element
            .findAttribute(Attributes.signature())
            .map(generic -> generic.signature().stringValue())
            .orElse("-"));
  }

  private record Line(
      String name, int flags, String type, List<ClassDesc> classes, Optional<String> generic) {
    static Line parse(String text) {
      String[] columns = text.strip().split(" ", -1);
      return new Line(
          columns[0],
          Integer.parseInt(columns[1], 16),
          columns[2],
          Stream.of(columns[3].split(",", -1))
              .filter(one -> !one.equals("-"))
              .map(ClassDesc::ofInternalName)
              .toList(),
          Optional.of(columns[4]).filter(one -> !one.equals("-")));
    }

    Optional<SignatureAttribute> signature(ClassBuilder owner) {
      return generic.map(text -> SignatureAttribute.of(owner.constantPool().utf8Entry(text)));
    }
  }

  /** The class files that {@code baseline} describes, by internal name. */
  static Map<String, byte[]> classFiles(String baseline) {
    Map<String, byte[]> files = new TreeMap<>();
    for (String block : baseline.strip().split("\n(?! )", -1)) {
      List<Line> lines = block.lines().map(Line::parse).toList();
      Line head = lines.getFirst();
      files.put(
          head.name(),
          ClassFile.of()
              .build(
                  ClassDesc.ofInternalName(head.name()),
                  type -> {
                    type.withFlags(head.flags())
                        .withSuperclass(ClassDesc.ofInternalName(head.type()))
                        .withInterfaceSymbols(head.classes());
                    head.signature(type).ifPresent(type);
                    if ((head.flags() & ClassFile.ACC_INTERFACE) == 0
                        && !block.contains("<init>")) {
                      // japicmp assumes that a class without any constructor can be extended.
                      add(type, Line.parse("<init> 2 ()V - -"));
                    }
                    lines.stream().skip(1).forEach(member -> add(type, member));
                  }));
    }
    return files;
  }

  private static void add(ClassBuilder type, Line member) {
    if (member.type().startsWith("(")) {
      type.withMethod(
          member.name(),
          MethodTypeDesc.ofDescriptor(member.type()),
          member.flags(),
          method ->
              member
                  .signature(type)
                  .ifPresent(method.with(ExceptionsAttribute.ofSymbols(member.classes()))));
    } else {
      type.withField(
          member.name(),
          ClassDesc.ofDescriptor(member.type()),
          field -> member.signature(type).ifPresent(field.withFlags(member.flags())));
    }
  }
}
