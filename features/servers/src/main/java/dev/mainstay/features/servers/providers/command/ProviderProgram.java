package dev.mainstay.features.servers.providers.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.bundle.Command;
import dev.mainstay.features.servers.providers.Backoff;
import dev.mainstay.features.servers.providers.JsonApi;
import dev.mainstay.features.servers.providers.ProviderError;
import dev.mainstay.features.servers.providers.ProviderFailures;
import dev.mainstay.model.Failure;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Runs the user's program once for each request. */
record ProviderProgram(Path path) {
  private static final int MAX_BYTES = 16 << 20;

  JsonNode read(String operation, Object arguments) throws InterruptedException {
    return call(operation, arguments, Duration.ofSeconds(60));
  }

  JsonNode change(String operation, Object arguments) throws InterruptedException {
    return call(operation, arguments, Duration.ofMinutes(10));
  }

  private JsonNode call(String operation, Object arguments, Duration timeout)
      throws InterruptedException {
    ObjectNode request = JsonMapper.shared().valueToTree(arguments);
    request.put("version", 1).put("operation", operation);
    Backoff limited = new Backoff(timeout);
    JsonNode response;
    do {
      response = run(operation, request, timeout);
    } while (JsonApi.text(response, "error/code").equals("rate-limited") && limited.pause());
    if (!response.hasNonNull("error")) {
      return response;
    }
    String message = operation + ": " + JsonApi.text(response, "error/message");
    throw switch (JsonApi.text(response, "error/code")) {
      case "sold-out" -> ProviderFailures.soldOut(message);
      case "quota" -> ProviderFailures.quotaReached(message);
      case "name-taken" -> ProviderFailures.nameTaken(JsonApi.text(request, "name"));
      case "unavailable", "rate-limited" -> ProviderFailures.unavailable(message);
      default -> ProviderFailures.refused(message);
    };
  }

  private JsonNode run(String operation, JsonNode request, Duration timeout)
      throws InterruptedException {
    Process process;
    try {
      process = new ProcessBuilder(path.toString()).start();
    } catch (IOException _) {
      throw new Failure.InvalidFile(
          ProviderError.PROVIDER_SETTING_INVALID,
          "the provider program " + path + " is missing or not executable",
          "Check that the file exists and is executable. Its path is relative to the cluster"
              + " file.");
    }
    try {
      Future<byte[]> errors = inBackground(() -> process.getErrorStream().readNBytes(MAX_BYTES));
      Future<JsonNode> response =
          inBackground(() -> {
            try (OutputStream in = process.getOutputStream()) {
              in.write((request + "\n").getBytes(UTF_8));
            } catch (IOException _) {
              // The program has exited, and its output says why.
            }
            JsonNode output =
                JsonApi.parse(new String(process.getInputStream().readNBytes(MAX_BYTES), UTF_8));
            if (!output.hasNonNull("error") && (process.waitFor() != 0 || !output.isObject())) {
              // A trace of the program may quote the request.
              throw new IOException(
                  "exit status %d without a valid response. %s"
                      .formatted(
                          process.waitFor(),
                          new String(errors.get(), UTF_8)
                              .strip()
                              .lines()
                              .reduce("", (_, last) -> last)
                              .replaceFirst("-----BEGIN.*", "***"))
                      .strip());
            }
            return output;
          });
      return response.get(timeout.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      throw ProviderFailures.unavailable(
          "%s (%s): %s"
              .formatted(path, operation, Objects.requireNonNull(failed.getCause()).getMessage()));
    } catch (TimeoutException _) {
      throw ProviderFailures.unavailable(
          "%s (%s) did not finish within %d s".formatted(path, operation, timeout.toSeconds()));
    } finally {
      Command.end(process);
    }
  }

  /** Reading from a process blocks the carrier of a virtual thread. */
  private static <T> Future<T> inBackground(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }
}
