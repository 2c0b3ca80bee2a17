package dev.mainstay.e2e.scale;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.NodeSpec;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;
import org.apache.sshd.common.util.threads.CloseableExecutorService;
import org.apache.sshd.common.util.threads.ThreadUtils;
import org.apache.sshd.server.command.AbstractCommandSupport;

/** One SSH command of a replayed host: a single script, or a session of queries. */
final class ReplayCommand extends AbstractCommandSupport {
  private static final CloseableExecutorService THREADS = ThreadUtils.newCachedThreadPool("replay");

  /** Every script begins with the same prelude, and its arguments come before that. */
  private static final String PRELUDE = Scripts.script("api/read").substring(0, 80);

  private final ReplayedCluster cluster;
  private final NodeSpec node;
  private final Map<String, String> scripts;

  /** {@code scripts} are those that the host keeps, by their digests. */
  ReplayCommand(String line, ReplayedCluster cluster, NodeSpec node, Map<String, String> scripts) {
    super(line, ThreadUtils.noClose(THREADS));
    this.cluster = cluster;
    this.node = node;
    this.scripts = scripts;
  }

  @Override
  public void run() {
    try {
      // The baseline of bench/scale runs "true".
      if (!getCommand().equals("true")) {
        InputStream in = new BufferedInputStream(getInputStream());
        readLine(in);
        String command = read(in, readLine(in));
        print("@mainstay-output\n");
        int script = command.indexOf(PRELUDE);
        if (script < 0) {
          answerQueries(in);
        } else {
          print(
              cluster.answer(
                  node,
                  command.substring(script),
                  command.substring(command.indexOf("set --"), script)));
          getOutputStream().flush();
        }
      }
      onExit(0);
    } catch (IOException | InterruptedException closed) {
      onExit(1);
    } catch (RuntimeException failed) {
      System.err.println(node.name() + ": " + failed);
      onExit(1);
    }
  }

  private void answerQueries(InputStream in) throws IOException, InterruptedException {
    send("0", "scripts", String.join(" ", scripts.keySet()));
    getOutputStream().flush();
    for (String line = readLine(in); !line.isEmpty(); line = readLine(in)) {
      String[] words = line.split(" ", -1);
      send(words[0], "started", "");
      String script = read(in, words[2]);
      if (!script.isEmpty()) {
        scripts.put(words[1], script.intern());
      }
      String arguments = read(in, words[3]);
      read(in, words[4]);
      send(
          words[0],
          "output",
          cluster.answer(node, Objects.requireNonNull(scripts.get(words[1])), arguments) + " 0");
      send(words[0], "errors", "");
      getOutputStream().flush();
    }
  }

  private void send(String id, String kind, String text) throws IOException {
    byte[] bytes = text.getBytes(UTF_8);
    print(id + " " + kind + " " + bytes.length + "\n");
    getOutputStream().write(bytes);
  }

  private void print(String text) throws IOException {
    getOutputStream().write(text.getBytes(UTF_8));
  }

  private static String read(InputStream in, String bytes) throws IOException {
    return new String(in.readNBytes(Integer.parseInt(bytes)), UTF_8);
  }

  private static String readLine(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
      line.append((char) next);
    }
    return line.toString();
  }
}
