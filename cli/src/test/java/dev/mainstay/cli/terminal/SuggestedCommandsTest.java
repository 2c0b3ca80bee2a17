package dev.mainstay.cli.terminal;

import static dev.mainstay.model.SuggestedCommand.mainstay;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.Message;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SuggestedCommandsTest {
  private static String spelled(String command, String... arguments) {
    return SuggestedCommands.of("./mainstay", List.of(arguments)).spell(mainstay(command));
  }

  @Test
  void includeTheClusterFileThatWasGiven() {
    assertThat(spelled("apply", "status", "-f", "a b.yaml"))
        .isEqualTo("./mainstay apply -f 'a b.yaml'");
    assertThat(spelled("apply --replace m2", "--playground=demo"))
        .isEqualTo("./mainstay apply --replace m2 --playground demo");
    assertThat(spelled("etcd restore FILE", "etcd", "members", "--file", "x.yaml"))
        .isEqualTo("./mainstay etcd restore FILE -f x.yaml");
  }

  @Test
  void referToThePlaygroundThatWasCreated() {
    assertThat(spelled("apply", "playground", "up"))
        .isEqualTo("./mainstay apply --playground demo");
    assertThat(spelled("apply", "playground", "up", "--name", "a"))
        .isEqualTo("./mainstay apply --playground a");
    assertThat(spelled("apply", "playground", "up", "--name=a"))
        .isEqualTo("./mainstay apply --playground a");
    assertThat(spelled("apply", "playground", "up", "--playground", "a"))
        .isEqualTo("./mainstay apply --playground a");
  }

  @Test
  void getNoFileIfTheyHaveOneOrTakeNone() {
    for (String command : List.of("apply -f x.yaml", "plan --help", "init")) {
      assertThat(spelled(command, "plan", "-f", "x.yaml")).isEqualTo("./mainstay " + command);
    }
    assertThat(SuggestedCommands.of(null, List.of("exec", "--", "-f", "x")))
        .isEqualTo(SuggestedCommands.PLAIN);
  }

  @Test
  void leaveOtherTextAlone() {
    Message message = Message.of("The file says %s. Run %s.", "mainstay apply", mainstay("check"));

    assertThat(message.render(SuggestedCommands.of(null, List.of("-f", "x"))::spell))
        .isEqualTo("The file says mainstay apply. Run `mainstay check -f x`.");
  }
}
