package dev.mainstay.cluster.facts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Reports;
import dev.mainstay.model.ClusterFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class KnownBlocksTest {
  private static final HostsBlock BLOCK =
      HostsBlock.of(
          ClusterFile.decode(
                  "name: a\nkubernetes: 1.36.3\nmasters: {m1: 10.0.0.1}",
                  Path.of("a"),
                  Path.of("/"))
              .spec()
              .orElseThrow());

  private static HostReport encode(String text) {
    return HostReport.parse(Reports.text("/etc/hosts", text));
  }

  @Test
  void hostsShareOneBlockWhetherTheySendItOrItsDigest() {
    KnownBlocks blocks = new KnownBlocks();
    String text = new HostsFile("127.0.0.1 localhost\n").withBlock(BLOCK, 3).text();
    HostsFile first = blocks.parse(encode(text));
    HostsFile second =
        blocks.parse(
            HostReport.parse(
                Reports.text("before-hosts-block", "# BEGIN mainstay a generation 3\n")
                    + "hosts-block "
                    + blocks.digests()
                    + " -\n"
                    + Reports.text("after-hosts-block", "# END mainstay a\n")));
    assertThat(second.block()).isSameAs(first.block());
    assertThat(first.text()).isEqualTo(text);
    assertThat(second.isCurrent(BLOCK)).isTrue();
  }

  @Test
  void aSharedBlockChangesNoResult() {
    List<String> pieces =
        List.of(
            "# BEGIN mainstay a generation 2\n",
            "# BEGIN mainstay a\n",
            "# END mainstay a\n",
            "# END mainstay a",
            "# a comment\n",
            "127.0.1.1 m1\n",
            "10.0.0.9 m1.a.internal m1\n",
            BLOCK.lines().text(),
            new HostsFile("").withBlock(BLOCK, 1).text());
    Random random = new Random(36);
    for (int round = 0; round < 3000; round++) {
      String text =
          String.join(
              "", random.ints(random.nextInt(6), 0, pieces.size()).mapToObj(pieces::get).toList());
      HostsFile plain = new HostsFile(text);
      HostsFile shared = new KnownBlocks().parse(encode(text));
      assertThat(results(shared)).as(text).isEqualTo(results(plain));
    }
  }

  private static List<Object> results(HostsFile file) {
    return List.of(
        file.text(),
        file.generation(),
        file.isCurrent(BLOCK),
        file.addresses(),
        file.domain(),
        file.withBlock(BLOCK, 5).text(),
        file.withoutBlock().text());
  }
}
