package dev.mainstay.cli.manual;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.CaseTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.ReturnTree;
import com.sun.source.tree.SwitchExpressionTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Mutable. Computes the texts that Java expressions can produce. It follows constants, local
 * variables and helper methods, and takes each branch of a condition in turn.
 */
final class Wording {
  /** Stands for a value that is known only at run time. */
  static final String UNKNOWN = "…";

  private static final Pattern PLACEHOLDER = Pattern.compile("%(?:(\\d)\\$)?[-,+0-9.]*([a-zX%])");

  private final JavaSources sources;
  private final Deque<Map<String, Integer>> untried = new ArrayDeque<>();
  private final Map<String, Integer> branches = new HashMap<>();
  private final Map<Tree, TreePath> arguments = new HashMap<>();
  private final Set<Tree> inProgress = new HashSet<>();

  Wording(JavaSources sources) {
    this.sources = sources;
  }

  /** Gives the parameters of {@code method} the arguments of {@code call}. */
  Wording bind(MethodTree method, TreePath call) {
    for (int i = 0; i < method.getParameters().size(); i++) {
      arguments.put(
          method.getParameters().get(i),
          new TreePath(call, JavaSources.arguments(call.getLeaf()).get(i)));
    }
    return this;
  }

  /** The texts of the expressions, once for each combination of branches. */
  List<List<String>> variants(TreePath scope, List<? extends Tree> expressions) {
    List<List<String>> variants = new ArrayList<>();
    untried.add(Map.of());
    while (!untried.isEmpty()) {
      branches.clear();
      branches.putAll(untried.remove());
      variants.add(expressions.stream().map(expression -> text(scope, expression)).toList());
    }
    return variants;
  }

  /**
   * Equal conditions take the same branch, so that a message gets the advice that belongs to it.
   */
  private <T> T choose(String condition, List<T> options) {
    if (!branches.containsKey(condition)) {
      for (int i = 1; i < options.size(); i++) {
        Map<String, Integer> other = new HashMap<>(branches);
        other.put(condition, i);
        untried.add(other);
      }
    }
    return options.get(branches.computeIfAbsent(condition, _ -> 0));
  }

  private String text(TreePath scope, Tree expression) {
    if (!inProgress.add(expression)) {
      return UNKNOWN;
    }
    TreePath path = new TreePath(scope, expression);
    String text =
        switch (expression) {
          case LiteralTree literal -> String.valueOf(literal.getValue());
          case ParenthesizedTree inner -> text(path, inner.getExpression());
          case BinaryTree sum when sum.getKind() == Tree.Kind.PLUS ->
              concatenate(text(path, sum.getLeftOperand()), text(path, sum.getRightOperand()));
          case ConditionalExpressionTree choice ->
              text(
                  path,
                  choose(
                      choice.getCondition().toString(),
                      List.of(choice.getTrueExpression(), choice.getFalseExpression())));
          case SwitchExpressionTree choice ->
              text(
                  path,
                  choose(
                      choice.getCases().stream().map(CaseTree::getLabels).toList().toString(),
                      choice.getCases()));
          case CaseTree branch when branch.getBody() != null -> text(path, branch.getBody());
          case ReturnTree result when result.getExpression() != null ->
              text(path, result.getExpression());
          case MethodInvocationTree call -> call(path, call);
          case MemberSelectTree code
              when JavaSources.name(code.getExpression()).endsWith("Error") ->
              JavaSources.name(code);
          case IdentifierTree _, MemberSelectTree _ ->
              sources.declaration(path).map(this::variable).orElse(UNKNOWN);
          default -> UNKNOWN;
        };
    inProgress.remove(expression);
    return text;
  }

  private static String concatenate(String left, String right) {
    boolean isArithmetic = (left + right).matches("[0-9…]+");
    return isArithmetic ? UNKNOWN : left + right;
  }

  private String variable(TreePath declaration) {
    VariableTree variable = (VariableTree) declaration.getLeaf();
    TreePath argument = arguments.get(variable);
    if (argument != null) {
      return text(argument, argument.getLeaf());
    }
    Tree value = variable.getInitializer();
    return value == null || sources.isReassigned(variable) ? UNKNOWN : text(declaration, value);
  }

  private String call(TreePath path, MethodInvocationTree call) {
    List<? extends Tree> values = call.getArguments();
    if (call.getMethodSelect() instanceof MemberSelectTree method
        && JavaSources.name(call).equals("formatted")) {
      return format(path, method.getExpression(), values);
    }
    return switch (call.getMethodSelect().toString()) {
      case "Message.of", "String.format" ->
          format(path, values.getFirst(), values.subList(1, values.size()));
      case "Message.from" -> text(path, values.getFirst());
      case "mainstay", "SuggestedCommand.mainstay" ->
          "`mainstay " + text(path, values.getFirst()) + "`";
      default -> sources.declaration(path).map(method -> result(method, path)).orElse(UNKNOWN);
    };
  }

  /** Follows only methods that return advice. Others format values, in too many ways to list. */
  private String result(TreePath method, TreePath call) {
    List<TreePath> results = sources.adviceOf(method);
    if (results.isEmpty()) {
      return UNKNOWN;
    }
    TreePath result = choose(method.getLeaf().toString(), results);
    return bind((MethodTree) method.getLeaf(), call).text(result, result.getLeaf());
  }

  private String format(TreePath path, Tree format, List<? extends Tree> values) {
    Iterator<? extends Tree> next = values.iterator();
    return PLACEHOLDER
        .matcher(text(path, format))
        .replaceAll(match ->
            Matcher.quoteReplacement(
                switch (match.group(2)) {
                  case "%" -> "%";
                  case "n" -> "\n";
                  default ->
                      text(
                          path,
                          match.group(1) == null
                              ? next.next()
                              : values.get(Integer.parseInt(match.group(1)) - 1));
                }));
  }
}
