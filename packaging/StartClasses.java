import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Prints the class list for {@code java -Xshare:dump}. A list that the JDK records differs from run
 * to run, depending on thread timing. This one is reproducible: all classes in Mainstay's jars, the
 * classes that start-classes.txt names, and all of their lambdas.
 */
final class StartClasses {
  private static final ClassDesc LAMBDAS =
      ClassDesc.of("java.lang.invoke.LambdaMetafactory");
  private static final List<String> REFERENCES =
      List.of("invokeVirtual", "invokeStatic", "invokeSpecial", "newInvokeSpecial", "invokeInterface");

  /** Arguments: start-classes.txt, then the jars. */
  public static void main(String[] arguments) throws IOException {
    Collection<String> lines = new TreeSet<>(Files.readAllLines(Path.of(arguments[0])));
    SortedMap<String, ClassModel> classes = new TreeMap<>();
    for (String jar : List.of(arguments).subList(1, arguments.length)) {
      // The server's classes need libraries that are not on the class path of other commands.
      boolean own = Path.of(jar).getFileName().toString().matches("mainstay-(?!server-).*");
      try (FileSystem zip = FileSystems.newFileSystem(Path.of(jar))) {
        add(zip.getPath("/"), own ? null : lines, classes);
      }
    }
    FileSystem jdk = FileSystems.getFileSystem(URI.create("jrt:/"));
    try (Stream<Path> modules = Files.list(jdk.getPath("/modules"))) {
      for (Path module : modules.toList()) {
        add(module, lines, classes);
      }
    }
    lines.addAll(classes.keySet());
    lines.forEach(System.out::println);
    classes.values().forEach(StartClasses::printLambdas);
  }

  /** Adds the classes under {@code root}, of which {@code wanted} has the names; null is all. */
  private static void add(Path root, Collection<String> wanted, SortedMap<String, ClassModel> to)
      throws IOException {
    List<Path> files = new ArrayList<>();
    if (wanted == null) {
      try (Stream<Path> all = Files.walk(root)) {
        all.filter(file -> file.toString().endsWith(".class")).forEach(files::add);
      }
    } else {
      wanted.stream()
          .filter(name -> !name.startsWith("@"))
          .map(name -> root.resolve(name + ".class"))
          .filter(Files::exists)
          .forEach(files::add);
    }
    for (Path file : files) {
      ClassModel model = ClassFile.of().parse(Files.readAllBytes(file));
      if (!model.isModuleInfo() && !file.endsWith("package-info.class")) {
        to.putIfAbsent(model.thisClass().asInternalName(), model);
      }
    }
  }

  /** One line for each, also where two are the same: the archive gives each away once. */
  private static void printLambdas(ClassModel model) {
    model.methods().stream()
        .sorted(Comparator.comparing((MethodModel method) -> method.methodName().stringValue())
            .thenComparing(method -> method.methodType().stringValue()))
        .flatMap(method -> method.code().stream())
        .flatMap(code -> code.elementStream())
        .forEach(element -> {
          if (element instanceof InvokeDynamicInstruction call
              && call.bootstrapMethod().owner().equals(LAMBDAS)
              && call.bootstrapMethod().methodName().equals("metafactory")) {
            var handle = (DirectMethodHandleDesc) call.bootstrapArgs().get(1);
            System.out.println(
                String.join(
                    " ",
                    "@lambda-proxy",
                    model.thisClass().asInternalName(),
                    call.name().stringValue(),
                    call.type().stringValue(),
                    ((MethodTypeDesc) call.bootstrapArgs().get(0)).descriptorString(),
                    "REF_" + REFERENCES.get(handle.refKind() - 5),
                    internal(handle.owner()),
                    handle.methodName(),
                    handle.lookupDescriptor(),
                    ((MethodTypeDesc) call.bootstrapArgs().get(2)).descriptorString()));
          }
        });
  }

  private static String internal(ClassDesc type) {
    String name = type.descriptorString();
    return name.startsWith("L") ? name.substring(1, name.length() - 1) : name;
  }
}
