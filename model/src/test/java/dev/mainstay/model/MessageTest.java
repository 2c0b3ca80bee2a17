package dev.mainstay.model;

import static dev.mainstay.model.SuggestedCommand.mainstay;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

final class MessageTest {
  private static final Message ADVICE = Message.of("Run %s.", mainstay("status"));

  private static String rendered(Message message) {
    return message.render(command -> "./m " + command.arguments() + " -f a.yaml");
  }

  @Test
  void theFrontEndSpellsEachCommand() {
    assertThat(ADVICE).hasToString("Run `mainstay status`.");
    assertThat(rendered(ADVICE)).isEqualTo("Run `./m status -f a.yaml`.");
  }

  @Test
  void textThatOnlyLooksLikeACommandStaysAsItIs() {
    assertThat(rendered(Message.from("`mainstay status` 100%")))
        .isEqualTo("`mainstay status` 100%");
  }

  @Test
  void formatsOtherValuesAsStringFormattedDoes() {
    assertThat(Message.of("%-3s|%03d|10%%|%s", "a", 7, "%s")).hasToString("a  |007|10%|%s");
  }

  @Test
  void rejectsTooFewAndTooManyValues() {
    assertThatThrownBy(() -> Message.of("%s %s", "a")).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> Message.of("%s", "a", "b"))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void combinedMessagesKeepTheirCommands() {
    assertThat(rendered(Message.of("Wait. %s", Message.from(ADVICE))))
        .isEqualTo("Wait. Run `./m status -f a.yaml`.");
    assertThat(rendered(Message.join(" ", List.of("", "Wait.", Message.EMPTY, ADVICE))))
        .isEqualTo("Wait. Run `./m status -f a.yaml`.");
  }

  @Test
  void aReportIndentsTheAdviceAndEndsWithTheCode() {
    assertThat(
            rendered(
                Message.report(
                    "it failed", Message.of("Wait.\n%s", ADVICE), GeneralError.LOCAL_IO)))
        .isEqualTo("it failed\n    Wait.\n    Run `./m status -f a.yaml`. [local-io]");
    assertThat(Message.report("it failed", "", GeneralError.LOCAL_IO))
        .hasToString("it failed [local-io]");
  }

  @Test
  void messagesWithTheSameTextAreEqual() {
    Message plain = Message.from("Run `mainstay status`.");
    assertThat(ADVICE).isEqualTo(plain).hasSameHashCodeAs(plain).hasSameSizeAs(plain.toString());
    assertThat(ADVICE.subSequence(0, 3)).hasToString("Run");
  }
}
