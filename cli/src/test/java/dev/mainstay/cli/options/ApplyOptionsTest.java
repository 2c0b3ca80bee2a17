package dev.mainstay.cli.options;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.model.NodeName;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class ApplyOptionsTest {
  private static RunOptions parse(String... arguments) {
    return CommandLine.populateCommand(new ApplyOptions(), arguments).request(List.of()).options();
  }

  @Test
  void updatesAllNodesUnlessSomeAreNamed() {
    RunOptions none = RunOptions.NONE;
    assertThat(parse()).isEqualTo(none);
    assertThat(parse("--update-os")).isEqualTo(none.updatingEveryOs(true));
    assertThat(parse("--update-os", "--reboot-required"))
        .isEqualTo(none.updatingEveryOs(true).rebootingIfRequired(true));
    assertThat(parse("--update-os", "w1")).isEqualTo(none.updatingOs(Set.of(new NodeName("w1"))));
  }
}
