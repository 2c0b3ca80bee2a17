package dev.mainstay.cluster.api;

import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Node;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * Reaches the Kubernetes API with curl on a master, so the administrator's key stays there and SSH
 * needs no forwarding. Each call is one SSH command, however many requests it has.
 *
 * <p>{@link #read} and {@link #write} return every status. The other methods throw if a status is
 * unexpected, so a failed query never looks like an empty result. A request that the API server
 * throttles is repeated when it says so, within the timeout.
 */
public record KubeClient(
    RemoteScripts remote,
    List<NodeSpec> masters,
    Errors errors,
    Duration timeout,
    boolean bypassesRbac) {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Describes a failed request. The output has no response body, which may be a Secret. */
  @FunctionalInterface
  public interface Errors {
    Failure of(NodeSpec master, Output output);
  }

  /** Reads go to the first of {@code masters} that responds, and writes to the first one. */
  public KubeClient(RemoteScripts remote, List<NodeSpec> masters, Errors errors) {
    this(remote, masters, errors, TIMEOUT, false);
  }

  public KubeClient {
    masters = List.copyOf(masters);
  }

  /** For an observation. {@code subject} is what it checks, as a noun phrase. */
  public static KubeClient checking(String subject, RemoteScripts remote, List<NodeSpec> masters) {

    return new KubeClient(
        remote, masters, (master, output) -> Queries.failed(subject, master, output));
  }

  /** For a step. {@code doing} is what it does, as in {@code "deleting the Node"}. */
  public static KubeClient doing(String doing, RemoteScripts remote, NodeSpec master) {
    return new KubeClient(
        remote, List.of(master), (node, output) -> RemoteScripts.failure(node, doing, output));
  }

  /** The same with another timeout for each request than 30 seconds. */
  public KubeClient within(Duration other) {
    return new KubeClient(remote, masters, errors, other, bypassesRbac);
  }

  /**
   * The same as a member of system:masters. Use it only to restore the permissions of admin.conf.
   */
  public KubeClient bypassingRbac() {
    return new KubeClient(remote, masters, errors, timeout, true);
  }

  private String script(String usual) {
    return bypassesRbac ? "api/bypass-rbac" : usual;
  }

  /**
   * Sends queries and dry runs in parallel, and returns their responses in the same order.
   *
   * @throws Failure if no master responds to any of them
   */
  public List<ApiResponse> read(List<ApiRequest> requests) throws InterruptedException {
    if (requests.isEmpty()) {
      return List.of();
    }
    if (masters.isEmpty()) {
      throw Queries.failed("the API", "no master is available");
    }
    for (NodeSpec master : masters.subList(0, masters.size() - 1)) {
      try {
        return read(master, requests);
      } catch (Failure unavailable) {
        // The next master may respond.
      }
    }
    return read(masters.getLast(), requests);
  }

  public ApiResponse read(ApiRequest request) throws InterruptedException {
    return read(List.of(request)).getFirst();
  }

  private List<ApiResponse> read(NodeSpec master, List<ApiRequest> requests)
      throws InterruptedException {
    return new RepeatThrottled(remote, open -> readOnce(master, open), false)
        .send(requests, timeout);
  }

  private RepeatThrottled.Round readOnce(NodeSpec master, List<ApiRequest> requests)
      throws InterruptedException {
    ApiBatch batch = new ApiBatch(requests);
    List<String> arguments = List.of(batch.digest(), seconds(timeout));
    return responses(
        master,
        batch,
        remote.look(
            master,
            script("api/read"),
            arguments,
            batch.input(),
            deadline(1 + requests.size() / 50)));
  }

  /** Like {@link #read}, but without a master that responds, every response is unknown. */
  public ApiResponses tryRead(List<ApiRequest> requests) throws InterruptedException {
    try {
      return ApiResponses.of(read(requests));
    } catch (Failure unavailable) {
      return ApiResponses.NONE;
    }
  }

  /** An object or a list; empty if it is missing or unknown. */
  public Optional<JsonNode> tryGet(ApiRequest request) throws InterruptedException {
    return tryRead(List.of(request)).object(request);
  }

  /** The items of a list; empty if it is unknown. */
  public <T> List<T> tryList(ApiRequest request, Class<T> type) throws InterruptedException {
    return tryGet(request).map(list -> GoJson.items(list, type)).orElse(List.of());
  }

  /** A Node; empty only if the API server reports that it does not exist. */
  public Optional<Node> findNode(String name) throws InterruptedException {
    return find(ApiRequest.get(ApiKind.NODE.path("", name)))
        .map(node -> GoJson.read(node, Node.class));
  }

  /** An object or a list that must exist. */
  public JsonNode get(ApiRequest request) throws InterruptedException {
    return require(read(request));
  }

  /** An object; empty only if the API server reports that it does not exist. */
  public Optional<JsonNode> find(ApiRequest request) throws InterruptedException {
    ApiResponse response = read(request);
    return response.isNotFound() ? Optional.empty() : Optional.of(require(response));
  }

  /**
   * Sends requests in order, unless the run has lost the cluster lock. A request is also sent if an
   * earlier one was rejected.
   */
  public List<ApiResponse> write(List<ApiRequest> requests) throws InterruptedException {
    return write(requests, Optional.empty());
  }

  public ApiResponse write(ApiRequest request) throws InterruptedException {
    return write(List.of(request)).getFirst();
  }

  /** The same under the master's step lock, for which it waits up to {@code wait}. */
  public List<ApiResponse> writeWhenIdle(List<ApiRequest> requests, Duration wait)
      throws InterruptedException {
    return write(requests, Optional.of(wait));
  }

  private List<ApiResponse> write(List<ApiRequest> requests, Optional<Duration> wait)
      throws InterruptedException {
    if (requests.isEmpty()) {
      return List.of();
    }
    return new RepeatThrottled(remote, open -> writeOnce(open, wait), true).send(requests, timeout);
  }

  private RepeatThrottled.Round writeOnce(List<ApiRequest> requests, Optional<Duration> wait)
      throws InterruptedException {
    NodeSpec master = masters.getFirst();
    ApiBatch batch = new ApiBatch(requests);
    List<String> arguments =
        List.of(batch.digest(), seconds(timeout), wait.map(KubeClient::seconds).orElse(""));
    Duration deadline = deadline(requests.size()).plus(wait.orElse(Duration.ZERO));
    return responses(
        master,
        batch,
        remote.tryRun(master, script("api/write"), arguments, batch.input(), deadline));
  }

  /** Sends requests that must all succeed. An object that is already deleted is no error. */
  public void change(List<ApiRequest> requests) throws InterruptedException {
    for (ApiResponse response : write(requests)) {
      if (!response.isNotFound() || !response.request().method().equals("DELETE")) {
        require(response);
      }
    }
  }

  /** The body of a response that must be a success. */
  public JsonNode require(ApiResponse response) {
    return response.object().orElseThrow(() -> failure(response));
  }

  public Failure failure(ApiResponse response) {
    String message = response.message();
    return failure(masters.getFirst(), response + (message.isEmpty() ? "" : ": " + message));
  }

  private Failure failure(NodeSpec master, String why) {
    return errors.of(master, new Output(1, "", why));
  }

  private RepeatThrottled.Round responses(NodeSpec master, ApiBatch batch, Output output) {
    if (!output.isSuccess()) {
      throw errors.of(master, new Output(output.exit(), "", output.stderr()));
    }
    return batch
        .responses(output.stdout())
        .filter(all -> all.stream().anyMatch(response -> response.status() != 0))
        .map(all -> new RepeatThrottled.Round(all, ApiBatch.retryAfter(output.stdout())))
        .orElseThrow(() ->
            failure(
                master,
                output.stderr().isBlank()
                    ? "the responses of the API server are incomplete"
                    : output.stderr()));
  }

  /** curl sends 50 requests in parallel. Of many rounds, only a few may be slow. */
  private Duration deadline(int rounds) {
    return timeout.multipliedBy(Math.min(rounds, 5)).plusSeconds(5);
  }

  private static String seconds(Duration time) {
    return String.valueOf(time.toSeconds());
  }
}
