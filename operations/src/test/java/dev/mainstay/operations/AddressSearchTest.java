package dev.mainstay.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.Failure;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.storage.FileModes;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.Operation;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AddressSearchTest extends OperationCase {
  private static final String OUTDATED = FILE.replace("10.77.0.21", "10.77.0.99");

  AddressSearchTest(@TempDir Path directory) throws IOException {
    super(directory);
  }

  private AddressSearch found() {
    return new AddressSearch(
        cluster(),
        List.of(new Change(Change.Kind.MOVE, "w1", "10.77.0.99", "10.77.0.21")),
        List.of());
  }

  @Test
  void theFileIsUpdatedUnlessThePlanIsDeclined() throws Exception {
    Path path = Files.writeString(cluster().file(), OUTDATED);
    Operation apply =
        found()
            .apply(
                new ApplyRequest(
                    RunOptions.NONE.rebooting(nodes("w2")).drainingFor(Duration.ofMinutes(1))));
    apply.plan();
    run(apply, new Approval.Ask(_ -> false));
    assertThat(path).hasContent(OUTDATED);
    assertThat(run(found().apply(ApplyRequest.PLAIN)).exitCode()).isZero();
    assertThat(path).hasContent(FILE);
  }

  @Test
  void anInconclusiveSearchIsAnErrorButAReplacedNodeIsNotSearchedFor() throws InterruptedException {
    hosts.unreachable.addAll(hosts.machines.keySet());
    List<Cidr> ranges = List.of(Cidr.parse("10.77.0.0/24").orElseThrow());
    assertThatThrownBy(() -> AddressSearch.run(cluster(), ranges, nodes("m1", "m2")))
        .isInstanceOfSatisfying(
            Failure.Refused.class, refused -> assertThat(refused.problems()).hasSize(3));
  }

  @Test
  void anUpdateKeepsTheEncodingTheModeAndALink() throws IOException {
    Path target = directory.resolve("target.yaml");
    Path link = Files.createSymbolicLink(cluster().file(), target);
    for (Charset encoding :
        List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_32BE)) {
      Files.writeString(target, "\ufeff" + OUTDATED, encoding);
      FileModes.set(target, "rw-r-----");
      UpdateClusterFile.apply(link, found().moves());
      assertThat(target).hasBinaryContent(("\ufeff" + FILE).getBytes(encoding));
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(target)))
          .isEqualTo("rw-r-----");
    }
  }
}
