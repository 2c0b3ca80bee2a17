package dev.mainstay.e2e.scale;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.RemoteCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Mutable: what real hosts print for each script. A script is run on its host once. The answer is
 * kept in a file, so later runs need no playground.
 */
final class Recording {
  /** Every script begins with the same prelude, and its arguments come before that. */
  private static final String PRELUDE = Scripts.script("status/health").substring(0, 80);

  private final Hosts hosts;
  private final Path directory;
  private final Map<String, String> answers = new HashMap<>();

  Recording(Hosts hosts, Path directory) {
    this.hosts = hosts;
    this.directory = directory;
  }

  /** The part of {@code command} that is the same for every host. */
  static String script(String command) {
    return command.substring(Math.max(0, command.indexOf(PRELUDE)));
  }

  synchronized String answer(NodeSpec real, String command)
      throws IOException, InterruptedException {
    String name = real.name() + "-" + HostFile.sha256(script(command));
    String answer = answers.get(name);
    if (answer == null) {
      Path file = Files.createDirectories(directory).resolve(name);
      if (!Files.exists(file)) {
        String withWholeHostsFile = command.replaceFirst("'blocks=[0-9a-f,]*'", "'blocks='");
        Files.writeString(
            file, hosts.login(real).run(RemoteCommand.of(withWholeHostsFile)).stdout());
      }
      answer = Files.readString(file);
      answers.put(name, answer);
    }
    return answer;
  }
}
