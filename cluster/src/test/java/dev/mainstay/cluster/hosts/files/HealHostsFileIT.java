package dev.mainstay.cluster.hosts.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.facts.HostsBlock;
import dev.mainstay.cluster.facts.HostsFile;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.Scripts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The script that repairs /etc/hosts when a host boots. */
final class HealHostsFileIT extends ScriptSandbox {
  private static final String WHOLE =
      """
      127.0.0.1 localhost
      # BEGIN mainstay demo generation 2
      127.0.0.1 api.demo.internal
      10.77.0.11 m1.demo.internal m1
      # END mainstay demo
      10.9.9.9 printer
      """;

  /** What {@code hosts} becomes where Mainstay wrote {@code WHOLE} last. */
  private String healed(String hosts) throws Exception {
    return healed(List.of(hosts)).getFirst();
  }

  /** The same for several files, one after the other in one sandbox. */
  private List<String> healed(List<String> files) throws Exception {
    Path script = folder.resolve("heal-hosts");
    Files.writeString(script, Scripts.onHost("hosts/files/heal-hosts"));
    StringBuilder inputs = new StringBuilder();
    for (String hosts : files) {
      inputs.append(' ').append(input(hosts));
    }
    Result result =
        sandbox(
            """
            mkdir -p /var/lib/mainstay /run/mainstay; cp %s /var/lib/mainstay/hosts
            for hosts in%s; do
              cat $hosts > /etc/hosts
              before=$(stat -c %%i /etc/hosts)
              bash %3$s > /dev/null || echo "exit $?"
              [ "$before" = "$(stat -c %%i /etc/hosts)" ] || echo another inode
              sum=$(sha256sum /etc/hosts); bash %3$s; [ "$sum" = "$(sha256sum /etc/hosts)" ] || echo not settled
              cat /etc/hosts
              printf '\\0'
            done
            """
                .formatted(input(WHOLE), inputs, script));
    assertThat(result.err()).isEmpty();
    return List.of(result.out().split("\0", -1)).subList(0, files.size());
  }

  @Test
  void leavesACompleteHostsFileUnchangedWhereverTheBlockStands() throws Exception {
    assertThat(healed(WHOLE)).isEqualTo(WHOLE);
    String elsewhere =
        WHOLE.substring(WHOLE.indexOf("# BEGIN"), WHOLE.indexOf("10.9.9.9"))
            + "127.0.0.1 localhost\n10.1.1.1 new\n";
    assertThat(healed(elsewhere)).isEqualTo(elsewhere);
  }

  @Test
  void restoresATruncatedHostsFile() throws Exception {
    List<String> truncated =
        IntStream.of(0, 10, 60, 90, WHOLE.length() - 1)
            .mapToObj(length -> WHOLE.substring(0, length))
            .toList();
    assertThat(healed(truncated)).containsOnly(WHOLE);
  }

  @Test
  void rewritesAMissingOutdatedTruncatedOrDuplicateBlockAndKeepsOtherLines() throws Exception {
    String block = WHOLE.substring(WHOLE.indexOf("# BEGIN"), WHOLE.indexOf("10.9.9.9"));
    // another tool rewrote the file
    assertThat(healed("127.0.0.1 localhost\n127.0.1.1 M1 m1.demo.internal\n"))
        .isEqualTo("127.0.0.1 localhost\n#mainstay# 127.0.1.1 M1 m1.demo.internal\n" + block);
    assertThat(healed("10.5.5.5 x\n" + block.replace("10.77.0.11", "10.66.0.11")))
        .isEqualTo("10.5.5.5 x\n" + block);
    assertThat(healed(block.replace("# END mainstay demo\n", "") + "10.5.5.5 x\n"))
        .isEqualTo("10.5.5.5 x\n" + block);
    assertThat(healed(block + "10.5.5.5 x\n" + block)).isEqualTo("10.5.5.5 x\n" + block);
  }

  @Test
  void doesNotTakeWordsOfTheMarkersForHostNames() throws Exception {
    String block = WHOLE.substring(WHOLE.indexOf("# BEGIN"), WHOLE.indexOf("10.9.9.9"));
    String theirs = "127.0.0.1 localhost\n127.0.0.1 demo\n127.0.0.2 mainstay generation 2 end\n";
    assertThat(healed(theirs)).isEqualTo(theirs + block);
  }

  @Test
  void keepsOtherLinesBelowABlockWithoutEndMarker() throws Exception {
    String block = WHOLE.substring(WHOLE.indexOf("# BEGIN"), WHOLE.indexOf("10.9.9.9"));
    String endless = block.replace("# END mainstay demo\n", "");
    String theirs = "10.1.1.1 nas.example.com nas\n10.1.1.2 not-demo.internal x\n";
    assertThat(healed(endless + theirs)).isEqualTo(theirs + block);
    // only the block's first line says which domain is the cluster's
    String headless = "# BEGIN mainstay demo generation 2\n";
    assertThat(healed(headless + theirs)).isEqualTo(theirs + block);
    // truncated in the middle of a line, below a line of somebody else
    for (String torn : List.of("127.0.0.1 ap", "127.0.0.1 api.demo.int")) {
      assertThat(healed("10.5.5.5 x\n" + headless + torn)).isEqualTo("10.5.5.5 x\n" + block);
    }
    List<String> truncated =
        IntStream.range(2, 20)
            .mapToObj(length -> "10.5.5.5 x\n" + block.substring(0, block.length() - length))
            .toList();
    assertThat(healed(truncated)).containsOnly("10.5.5.5 x\n" + block);
  }

  @Test
  void doesNotRestoreLinesThatWereDeletedBelowTheBlock() throws Exception {
    String shorter = WHOLE.substring(0, WHOLE.indexOf("10.9.9.9"));
    assertThat(healed(shorter)).isEqualTo(shorter);
  }

  /** Otherwise the host and an apply would keep undoing each other's repairs. */
  @Test
  void mergesAsAnApplyDoes() throws Exception {
    HostsBlock wanted = HostsBlock.of(Fixture.spec(1, 0));
    String block = WHOLE.substring(WHOLE.indexOf("# BEGIN"), WHOLE.indexOf("10.9.9.9"));
    List<String> parts =
        List.of(
            block,
            block.replace("10.77", "10.66"),
            block.replace("# END mainstay demo\n", ""),
            "127.0.1.1 M1 other\n",
            "10.77.0.11 m1\n",
            "::1 api.demo.internal # old\n",
            "# 10.1.1.1 m1\n",
            "10.1.1.1\tnas.example.com nas\n");
    Random random = new Random(1);
    List<String> files =
        Stream.generate(() ->
                random.ints(3, 0, parts.size()).mapToObj(parts::get).collect(Collectors.joining()))
            .limit(16)
            .toList();
    Iterator<String> results = healed(files).iterator();
    for (String file : files) {
      String result = results.next();
      assertThat(new HostsFile(result).isCurrent(wanted)).as(file).isTrue();
      assertThat(result.lines())
          .as(file)
          .containsExactlyInAnyOrderElementsOf(
              new HostsFile(file).withBlock(wanted, 2).text().lines().toList());
    }
  }
}
