package dev.mainstay.cli.manual;

import com.sun.source.tree.AssignmentTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.ReturnTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * Mutable. Parsed Java sources. Names are resolved by their spelling, which is much faster than
 * javac.
 */
final class JavaSources {
  private final Map<String, List<TreePath>> calls = new HashMap<>();
  private final List<TreePath> assignments = new ArrayList<>();
  private final Set<Tree> reassigned = new HashSet<>();
  private final Map<Tree, Optional<TreePath>> resolved = new HashMap<>();
  private final Map<Tree, List<TreePath>> advice = new HashMap<>();
  private final Map<String, List<TreePath>> declarations = new HashMap<>();
  private final Trees trees;

  JavaSources(List<Path> files) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (var manager = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      JavacTask task =
          (JavacTask)
              compiler.getTask(
                  null,
                  manager,
                  null,
                  List.of("-proc:none"),
                  null,
                  manager.getJavaFileObjectsFromPaths(files));
      trees = Trees.instance(task);
      task.parse().forEach(file -> walk(new TreePath(file), this::index));
    }
    assignments.forEach(
        use -> declaration(use).ifPresent(found -> reassigned.add(found.getLeaf())));
  }

  private void index(TreePath path) {
    switch (path.getLeaf().getKind()) {
      case METHOD_INVOCATION, NEW_CLASS ->
          calls.computeIfAbsent(name(path.getLeaf()), _ -> new ArrayList<>()).add(path);
      case ASSIGNMENT ->
          assignments.add(new TreePath(path, ((AssignmentTree) path.getLeaf()).getVariable()));

      case METHOD, VARIABLE ->
          declarations.computeIfAbsent(name(path.getLeaf()), _ -> new ArrayList<>()).add(path);
      default -> {}
    }
  }

  /** Visits everything below {@code root}. */
  private static void walk(TreePath root, Consumer<TreePath> visitor) {
    new TreePathScanner<Boolean, Boolean>() {
      @Override
      public Boolean scan(@Nullable Tree tree, Boolean state) {
        if (tree != null) {
          visitor.accept(new TreePath(getCurrentPath(), tree));
          super.scan(tree, state);
        }
        return state;
      }
    }.scan(root, true);
  }

  /** The calls of methods and constructors. */
  List<TreePath> calls() {
    return calls.values().stream().flatMap(List::stream).toList();
  }

  boolean isReassigned(Tree variable) {
    return reassigned.contains(variable);
  }

  /** The return statements of a method. Empty unless one of them contains a sentence. */
  List<TreePath> adviceOf(TreePath method) {
    return advice.computeIfAbsent(
        method.getLeaf(),
        _ -> {
          List<TreePath> results = new ArrayList<>();
          walk(
              method,
              path -> {
                if (path.getLeaf() instanceof ReturnTree) {
                  results.add(path);
                }
              });
          return results.stream()
                  .anyMatch(result ->
                      result.getLeaf().toString().matches("(?s).*\"[A-Z][a-z]+ .*[.]\".*"))
              ? results
              : List.of();
        });
  }

  List<TreePath> callersOf(Tree method) {
    return calls.getOrDefault(name(method), List.of()).stream()
        .filter(
            call -> declaration(call).filter(found -> found.getLeaf().equals(method)).isPresent())
        .toList();
  }

  Optional<String> javadoc(String type, String member) {
    return declarations.getOrDefault(member, List.of()).stream()
        .filter(found -> name(parent(found)).equals(type))
        .findFirst()
        .map(trees::getDocComment);
  }

  /** The variable or method that {@code use} names. Empty if that is ambiguous. */
  Optional<TreePath> declaration(TreePath use) {
    if (!resolved.containsKey(use.getLeaf())) {
      resolved.put(use.getLeaf(), resolve(use));
    }
    return resolved.getOrDefault(use.getLeaf(), Optional.empty());
  }

  private Optional<TreePath> resolve(TreePath use) {
    Tree leaf = use.getLeaf();
    List<TreePath> candidates =
        declarations.getOrDefault(name(leaf), List.of()).stream()
            .filter(found ->
                found.getLeaf() instanceof MethodTree method
                    ? leaf instanceof MethodInvocationTree
                        && method.getParameters().size() == arguments(leaf).size()
                    : !(leaf instanceof MethodInvocationTree))
            .toList();
    Tree reference = leaf instanceof MethodInvocationTree call ? call.getMethodSelect() : leaf;
    if (reference instanceof MemberSelectTree member) {
      String owner =
          declaration(new TreePath(use, member.getExpression()))
              .map(found ->
                  found.getLeaf() instanceof VariableTree variable && variable.getType() != null
                      ? name(variable.getType())
                      : "")
              .orElse(name(member.getExpression()));
      return only(
          candidates.stream()
              .filter(found -> parent(found) instanceof ClassTree type && name(type).equals(owner))
              .toList());
    }
    for (Tree scope : use) {
      List<TreePath> here =
          candidates.stream().filter(found -> parent(found).equals(scope)).toList();
      if (!here.isEmpty()) {
        return only(here);
      }
    }
    // The member is imported or inherited.
    return only(candidates.stream().filter(found -> parent(found) instanceof ClassTree).toList());
  }

  private static Optional<TreePath> only(List<TreePath> paths) {
    return paths.size() == 1 ? Optional.of(paths.getFirst()) : Optional.empty();
  }

  static Tree parent(TreePath path) {
    return Objects.requireNonNull(path.getParentPath()).getLeaf();
  }

  /** The simple name that a tree declares or uses, or an empty string. */
  static String name(Tree tree) {
    return switch (tree) {
      case MethodInvocationTree call -> name(call.getMethodSelect());
      case MemberSelectTree member -> member.getIdentifier().toString();
      case IdentifierTree identifier -> identifier.getName().toString();
      case VariableTree variable -> variable.getName().toString();
      case MethodTree method -> method.getName().toString();
      case ClassTree type -> type.getSimpleName().toString();
      default -> "";
    };
  }

  static List<? extends Tree> arguments(Tree call) {
    return call instanceof NewClassTree creation
        ? creation.getArguments()
        : ((MethodInvocationTree) call).getArguments();
  }
}
