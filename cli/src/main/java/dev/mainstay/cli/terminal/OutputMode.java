package dev.mainstay.cli.terminal;

import dev.mainstay.model.Problem;
import dev.mainstay.model.ProblemSummary;
import java.util.List;

/**
 * How the user wants output to look.
 *
 * @param live whether lines may be redrawn in place
 */
public record OutputMode(boolean json, boolean verbose, boolean live) {
  /** {@code problems} as they are shown: summarized unless the output is verbose. */
  public List<Problem> shown(List<Problem> problems) {
    return verbose ? problems : ProblemSummary.of(problems);
  }
}
