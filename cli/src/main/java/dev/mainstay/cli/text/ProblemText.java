package dev.mainstay.cli.text;

import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import java.util.List;

/** Lists of problems in a report. */
final class ProblemText {
  private ProblemText() {}

  /** {@code text}, and then the problems after an empty line. There is no line break at the end. */
  static Message below(String text, List<Problem> problems) {
    return Message.join(
        "\n\n",
        List.of(
            text.stripTrailing(),
            Message.join("\n", problems.stream().map(Problem::report).toList())));
  }
}
