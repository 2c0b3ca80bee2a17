package dev.mainstay.cli.manual;

import com.sun.source.tree.LambdaExpressionTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.TreePath;
import dev.mainstay.model.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The messages and the advice of each error code, as the Java sources and scripts word them. */
final class ErrorMessages {
  /** Either part is empty if the sources do not tell it. */
  record Report(String what, String advice) {}

  private static final Pattern SHELL_VALUE =
      Pattern.compile("\\$\\(\\([^()\n]*\\)\\)|\\$\\([^()\n]*\\)|\\$\\{[^{}\n]*}|\\$(\\w+|[*?@])");
  private static final Pattern FAIL =
      Pattern.compile("\\bfail ([a-z-]+) \"((?:[^\"\\\\]|\\\\.)*+)\"");

  private final Map<String, Set<Report>> reports = new HashMap<>();
  private final Map<String, String> scriptAdvice = new HashMap<>();
  private final JavaSources sources;

  ErrorMessages(List<Path> files) throws IOException {
    sources =
        new JavaSources(files.stream().filter(file -> file.toString().endsWith(".java")).toList());
    sources.calls().forEach(this::readCall);
    sources.calls().forEach(this::readValueCheck);
    sources.calls().forEach(this::readScriptAdvice);
    for (Path file : files) {
      if (file.toString().endsWith(".sh")) {
        readScript(Files.readString(file));
      }
    }
  }

  Set<Report> of(ErrorCode code) {
    return reports.getOrDefault(code.name(), Set.of());
  }

  /** The Javadoc of the constant, as one line of Markdown. */
  Optional<String> description(ErrorCode code) {
    return sources
        .javadoc(code.getClass().getSimpleName(), code.name())
        .map(text -> text.strip().replaceAll("\\s+", " ").replaceAll("\\{@code (.*?)}", "`$1`"));
  }

  /** Reads a call of the form {@code (code, [where,] what, advice, ...)}. */
  private void readCall(TreePath call) {
    List<? extends Tree> arguments = JavaSources.arguments(call.getLeaf());
    if (arguments.size() < 3
        || !arguments.getFirst().toString().matches("(?s)code|.*Error[.][A-Z_0-9]+")
        // A list of codes is no report.
        || arguments.get(1).toString().matches("\\w+Error[.][A-Z_0-9]+")) {
      return;
    }
    for (Wording wording : contexts(call)) {
      for (List<String> texts :
          wording.variants(call, arguments.subList(0, Math.min(4, arguments.size())))) {
        boolean isProblem = JavaSources.name(call.getLeaf()).matches("error|warning");
        boolean hasWhere =
            texts.size() == 4
                && !texts.get(3).matches("true|false")
                && (isProblem || isAdvice(texts.get(3)) || !isAdvice(texts.get(2)));
        if (hasWhere) {
          add(texts.get(0), texts.get(1) + ": " + texts.get(2), texts.get(3));
        } else if (isProblem && texts.size() == 3) {
          // HostProblems adds the name of the host.
          add(texts.get(0), Wording.UNKNOWN + ": " + texts.get(1), texts.get(2));
        } else {
          add(texts.get(0), texts.get(1), texts.get(2));
        }
      }
    }
  }

  /**
   * Reads the checks of YamlFile, {@code (value, test, code, text -> what, advice)}, and of
   * Section, {@code duration(key, test, text -> what, advice)}.
   */
  private void readValueCheck(TreePath call) {
    List<? extends Tree> arguments = JavaSources.arguments(call.getLeaf());
    boolean isDuration =
        arguments.size() == 4 && JavaSources.name(call.getLeaf()).equals("duration");
    if (!isDuration
        && (arguments.size() != 5 || !JavaSources.name(call.getLeaf()).matches("text|parsed"))) {
      return;
    }
    String code = isDuration ? "INVALID_DURATION" : JavaSources.name(arguments.get(2));
    Tree function = arguments.get(arguments.size() - 2);
    Tree what = function instanceof LambdaExpressionTree lambda ? lambda.getBody() : function;
    for (Wording wording : contexts(call)) {
      for (List<String> texts : wording.variants(call, List.of(what, arguments.getLast()))) {
        add(code, Wording.UNKNOWN + ": " + texts.get(0), texts.get(1));
      }
    }
  }

  private static boolean isAdvice(String text) {
    return text.isEmpty() || text.endsWith(".") || text.matches("(?s)[A-Z][a-z]+ .*");
  }

  /** A helper that gets text as a parameter is read once for each of its callers. */
  private List<Wording> contexts(TreePath call) {
    for (Tree scope : call) {
      if (scope instanceof MethodTree method
          && method.getParameters().stream()
              .anyMatch(parameter ->
                  JavaSources.name(parameter.getType()).matches("String|CharSequence|Message"))) {
        List<TreePath> callers = sources.callersOf(method);
        if (!callers.isEmpty()) {
          return callers.stream().map(caller -> new Wording(sources).bind(method, caller)).toList();
        }
      }
    }
    return List.of(new Wording(sources));
  }

  /** Reads the constants of ScriptError: {@code CODE(node -> advice)}. */
  private void readScriptAdvice(TreePath path) {
    if (path.getLeaf() instanceof NewClassTree constant
        && JavaSources.name(constant.getIdentifier()).equals("ScriptError")
        && constant.getArguments().getFirst() instanceof LambdaExpressionTree function) {
      String code = JavaSources.name(JavaSources.parent(path));
      String advice =
          new Wording(sources)
              .variants(new TreePath(path, function), List.of(function.getBody()))
              .getFirst()
              .getFirst();
      scriptAdvice.put(code, advice);
      add(code, "", advice);
    }
  }

  private void readScript(String script) {
    String text = script;
    // Substitutions can be nested, and can contain quotes.
    while (SHELL_VALUE.matcher(text).find()) {
      text = SHELL_VALUE.matcher(text).replaceAll(Wording.UNKNOWN);
    }
    FAIL.matcher(text)
        .results()
        .forEach(match -> {
          String code = match.group(1).toUpperCase(Locale.ROOT).replace('-', '_');
          add(code, match.group(2).replace("\\", ""), scriptAdvice.getOrDefault(code, ""));
        });
  }

  private void add(String code, String what, String advice) {
    reports.computeIfAbsent(code, _ -> new HashSet<>()).add(new Report(tidy(what), tidy(advice)));
  }

  /** One line, which is empty unless the text has at least two words. */
  private static String tidy(String text) {
    String line = text.strip().replaceAll("\\s+", " ").replaceAll("…([ :,./]*…| \\(…\\))+", "…");
    return line.matches(".*[A-Za-z]{2}.* .*[A-Za-z]{2}.*") ? line : "";
  }
}
