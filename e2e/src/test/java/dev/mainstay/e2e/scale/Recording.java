package dev.mainstay.e2e.scale;

import dev.mainstay.cluster.remote.HostFile;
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
  private final Hosts hosts;
  private final Path directory;
  private final Map<String, String> answers = new HashMap<>();

  Recording(Hosts hosts, Path directory) {
    this.hosts = hosts;
    this.directory = directory;
  }

  /** {@code arguments} is the shell command that sets them. */
  synchronized String answer(NodeSpec real, String script, String arguments)
      throws IOException, InterruptedException {
    String name = real.name() + "-" + HostFile.sha256(script);
    String answer = answers.get(name);
    if (answer == null) {
      Path file = Files.createDirectories(directory).resolve(name);
      if (!Files.exists(file)) {
        String withWholeHostsFile =
            arguments.replaceFirst("'blocks=[0-9a-f,]*'", "'blocks='") + script;
        Files.writeString(
            file, hosts.login(real).run(RemoteCommand.of(withWholeHostsFile)).stdout());
      }
      answer = Files.readString(file);
      answers.put(name, answer);
    }
    return answer;
  }
}
