package dev.mainstay.server.pages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.Message;
import dev.mainstay.model.SuggestedCommand;
import dev.mainstay.server.http.Calls;
import dev.mainstay.server.http.Role;
import dev.mainstay.server.runs.RunKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AdviceTest {
  private static String shown(String message, Role role) {
    return Advice.parts(message, Frame.of(Calls.of("ann", role, 0))).stream()
        .map(part -> part.text() + part.link().map(" <%s>"::formatted).orElse(""))
        .collect(Collectors.joining());
  }

  @Test
  void aCommandBecomesAButtonWithALinkForThoseWhoMayUseIt() {
    String message = "Run `mainstay apply --replace m2`, then run the same command again.";
    assertThat(shown(message, Role.PLANNER))
        .isEqualTo(
            "Use “Plan the replacement” </clusters/demo/nodes/m2#actions> on the page of m2, then"
                + " try again.");
    assertThat(shown(message, Role.VIEWER)).contains("Plan the replacement").doesNotContain("<");
  }

  @Test
  void onlyMainstaysOtherCommandsNeedTheCommandLine() {
    assertThat(shown("Run `mainstay fence w1`.", Role.ADMIN))
        .isEqualTo("Run mainstay fence w1 (needs the command line).");
    assertThat(shown("Run `docker build` with `--platform`.", Role.ADMIN))
        .isEqualTo("Run docker build with --platform.");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "verify",
        "rebuild --check --identity KEY",
        "apply --search CIDR",
        "apply --reboot w1 --update-os w1",
        "drill node-down w1",
        "etcd",
        "volumes restore --all",
        "volumes restore a/b a/c",
        "volumes move a/b --to w1 --timeout 1h",
        ""
      })
  void aCommandWithoutAButtonIsText(String arguments) {
    SuggestedCommand command = new SuggestedCommand(arguments);
    assertThat(shown(Message.of("Run %s.", command).toString(), Role.ADMIN))
        .isEqualTo("Run " + command + " (needs the command line).");
  }

  @Test
  void onlyAValidNameBecomesPartOfALink() {
    assertThat(shown("`mainstay logs ../x kubelet`", Role.ADMIN))
        .contains("</clusters/demo/nodes>");
    assertThat(shown("`mainstay apply --reboot ../x`", Role.ADMIN))
        .contains("</clusters/demo/nodes>");
  }

  @Test
  void aCommandAboutAClaimLinksToItsPage() {
    assertThat(shown("Run `mainstay volumes undo shop/db`.", Role.VIEWER))
        .isEqualTo(
            "Use “Plan the undo” </clusters/demo/volumes/claim?claim=shop%2Fdb> on the page of"
                + " shop/db.");
    assertThat(shown("`mainstay volumes undo ../x`", Role.VIEWER))
        .contains("</clusters/demo/volumes>");
  }

  @Test
  void theAdviceForARestoreKeepsAllItsOptions() {
    assertThat(
            shown(
                "Run `mainstay volumes restore a/db --backup 0123abcd --to w2 --as a/new`.",
                Role.ADMIN))
        .isEqualTo(
            "Use “Plan the restore”"
                + " </clusters/demo/volumes/claim?claim=a%2Fdb&backup=0123abcd&target=w2&newClaim=a%2Fnew>"
                + " with the backup 0123abcd to w2 into the claim a/new on the page of a/db.");
    assertThat(shown("Run `mainstay volumes discard a/db --copy 5c1e09d7`.", Role.ADMIN))
        .contains("“Discard”", "in the row of the copy 5c1e09d7");
  }

  @Test
  void theApprovalTakesThePlaceOfTheOptionsThatAcceptALoss() {
    assertThat(shown("Run `mainstay apply --replace w1 --accept-loss a/db --yes`.", Role.ADMIN))
        .contains("“Plan the replacement”");
  }

  @Test
  void theOptionsOfARebuildAreTheFieldsOfItsForm() {
    Frame frame = Frame.of(Calls.of("ann", Role.ADMIN, 0)).about(RunKind.REBUILD);
    assertThat(
            Advice.parts("Add `--replace m1 --replace w1`.", frame).stream()
                .map(Advice.Part::text)
                .collect(Collectors.joining()))
        .isEqualTo("Use “Nodes with a new machine” with m1, w1 on the Backups page.");
  }

  @Test
  void everyControlExistsInATemplate() throws IOException {
    StringBuilder templates = new StringBuilder();
    try (Stream<Path> files = Files.walk(Path.of("src/main/jte"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        templates.append(Files.readString(file));
      }
    }
    String commands =
        """
        apply, apply --remove w1 --remove w2, apply --replace m2, apply --replace NAME
        apply --reboot w1, apply --reboot-required, plan, check, status, autopilot resume, reset
        logs, logs etcd, logs w1 kubelet, certs list, certs renew, certs renew --all, runs list
        etcd members, etcd defrag, etcd backup, etcd backups, etcd restore FILE, etcd undo
        etcd recover --lost m1, drill master-down m1, kubeconfig --merge, rebuild --identity KEY
        volumes list, volumes backup, volumes backups, volumes move a/b --to w1, volumes undo a/b
        volumes restore a/b, volumes discard a/b, apply --move-volumes, apply --abandon-volumes
        volumes restore a/b --as a/c, volumes restore a/b --copy 1, volumes discard a/b --copy 1
        """;
    Stream<String> options =
        Stream.of(
            "--remove",
            "--copy",
            "--as",
            "--lost",
            "--at",
            "--replace",
            "--accept-loss",
            "--identity",
            "--ask-sudo-password",
            "--accept-new-host-keys");
    assertThat(
            Stream.concat(
                    Stream.of(commands.split(", |\n")).map(SuggestedCommand::new).map(Control::of),
                    options.map(option -> Control.ofRebuildOption(List.of(option))))
                .map(control -> control.orElseThrow().label()))
        .allMatch(label -> Pattern.compile("[\">]" + label + "[\"<]").matcher(templates).find());
  }
}
