package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.terminal.OnInterrupt;
import dev.mainstay.cli.text.VerifyText;
import dev.mainstay.cluster.verify.Verification;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.operations.VerifyOperation;
import dev.mainstay.operations.json.Json;
import dev.mainstay.operations.json.VerifyJson;
import java.time.Duration;
import picocli.CommandLine.Command;

@Command(
    name = "verify",
    description =
        "Start a test pod on each node, and test pod traffic, Services, DNS, the API, logs, exec"
            + " and a volume. Needs no registry, and deletes its pods. Exits with 11 unless all"
            + " checks pass.")
public final class VerifyCommand extends ClusterCommand {

  @Override
  public Integer call() throws InterruptedException {
    VerifyOperation operation = new VerifyOperation(options.cluster());
    StopSignal stop = new StopSignal();
    try (OnInterrupt _ = new OnInterrupt(stop, () -> tell("Stopping."), Duration.ofMinutes(2))) {
      Verification result = operation.run(stop, options.json() ? _ -> {} : terminal()::tell);
      show(options.json() ? Json.text(VerifyJson.of(result)) : VerifyText.of(result));
      return result.passed() ? ExitCode.DONE : ExitCode.DEGRADED;
    }
  }
}
