package dev.mainstay.features.servers.providers.proxmox;

import static dev.mainstay.features.servers.providers.JsonApi.text;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.features.servers.providers.Backoff;
import dev.mainstay.features.servers.providers.JsonApi;
import dev.mainstay.features.servers.providers.ProviderError;
import dev.mainstay.features.servers.providers.ProviderFailures;
import dev.mainstay.model.Failure;
import java.io.ByteArrayOutputStream;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** The errors, tasks and uploads of https://pve.proxmox.com/pve-docs/api-viewer. */
record ProxmoxApi(JsonApi api) {
  private static final String FORM = "application/x-www-form-urlencoded";
  private static final Pattern BUSY = Pattern.compile("got (lock request )?timeout");
  private static final Pattern FULL = Pattern.compile("(?i)no space|out of space|free space");

  /** Proxmox itself waits for ten seconds or more in each. */
  private static final int ATTEMPTS = 5;

  JsonNode get(String path) throws InterruptedException {
    return send("GET", path, FORM, new byte[0]).path("data");
  }

  List<JsonNode> list(String path) throws InterruptedException {
    return JsonApi.items(send("GET", path, FORM, new byte[0]), "data");
  }

  /**
   * Whether no VM or container on any host has this ID, including those that the token cannot see.
   */
  boolean isFree(String id) throws InterruptedException {
    String path = "/cluster/nextid?vmid=" + id;
    JsonApi.Response response = api.send("GET", path, FORM, new byte[0]);
    return response.status() != 400 && text(checked("GET " + path, response), "data").equals(id);
  }

  /** The names of the hosts that are online, sorted. */
  List<String> onlineHosts() throws InterruptedException {
    return list("/nodes").stream()
        .filter(ProxmoxApi::isOnline)
        .map(host -> text(host, "node"))
        .sorted()
        .toList();
  }

  static boolean isOnline(JsonNode host) {
    return text(host, "status").equals("online");
  }

  /** The content types of each storage that is active on {@code host} and that the token sees. */
  Map<String, List<String>> storages(String host) throws InterruptedException {
    return list(hostPath(host) + "/storage").stream()
        .filter(storage -> storage.path("active").asInt(0) == 1)
        .collect(
            Collectors.toMap(
                storage -> text(storage, "storage"),
                storage -> List.of(text(storage, "content").split(",", -1))));
  }

  /** The IDs of the volumes with the content type {@code content}. */
  List<String> volumes(String host, String storage, String content) throws InterruptedException {
    return list(storagePath(host, storage) + "/content?content=" + content).stream()
        .map(volume -> text(volume, "volid"))
        .toList();
  }

  /** What the token may do on a path of the access control list, such as {@code /pool/k8s}. */
  Set<String> privileges(String path) throws InterruptedException {
    return get("/access/permissions?path=" + encode(path))
        .valueStream()
        .flatMap(granted -> granted.propertyNames().stream())
        .collect(Collectors.toSet());
  }

  /**
   * Sends a request, and waits for its task if it starts one. It repeats one that has timed out on
   * a lock or on a busy storage.
   */
  void change(String method, String path, Map<String, ?> fields) throws InterruptedException {
    byte[] form =
        fields.entrySet().stream()
            .map(field -> field.getKey() + "=" + encode(String.valueOf(field.getValue())))
            .collect(Collectors.joining("&"))
            .getBytes(UTF_8);
    Backoff backoff = new Backoff(Duration.ofMinutes(30));
    for (int attempt = 1; true; attempt++) {
      try {
        await(send(method, path, FORM, form));
        return;
      } catch (Failure failure) {
        if (failure.code() != ProviderError.PROVIDER_REFUSED
            || !BUSY.matcher(failure.what()).find()
            || attempt == ATTEMPTS
            || !backoff.pause()) {
          throw failure;
        }
      }
    }
  }

  /** Proxmox's parser needs the fields and the headers in this order. */
  void upload(String storagePath, String name, byte[] iso) throws InterruptedException {
    String boundary = UUID.randomUUID().toString();
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    body.writeBytes(
        """
        --%1$s
        Content-Disposition: form-data; name="content"

        iso
        --%1$s
        Content-Disposition: form-data; name="filename"; filename="%2$s"
        Content-Type: application/octet-stream

        """
            .formatted(boundary, name)
            .replace("\n", "\r\n")
            .getBytes(UTF_8));
    body.writeBytes(iso);
    body.writeBytes(("\r\n--" + boundary + "--\r\n").getBytes(UTF_8));
    await(
        send(
            "POST",
            storagePath + "/upload",
            "multipart/form-data; boundary=" + boundary,
            body.toByteArray()));
  }

  static String hostPath(String host) {
    return "/nodes/" + encode(host);
  }

  static String storagePath(String host, String storage) {
    return hostPath(host) + "/storage/" + encode(storage);
  }

  static String encode(String text) {
    return URLEncoder.encode(text, UTF_8);
  }

  private JsonNode send(String method, String path, String type, byte[] body)
      throws InterruptedException {
    return checked(method + " " + path, api.send(method, path, type, body));
  }

  private static JsonNode checked(String request, JsonApi.Response response) {
    if (!response.isSuccess()) {
      throw failure(
          "%s: HTTP status %d %s %s"
              .formatted(
                  request,
                  response.status(),
                  text(response.body(), "message").strip(),
                  response.body().path("errors"))
              .strip());
    }
    return response.body();
  }

  /** The API has no error codes. */
  private static Failure failure(String message) {
    if (BUSY.matcher(message).find()) {
      return new Failure.Failed(
          ProviderError.PROVIDER_REFUSED,
          "a Proxmox host or its storage is busy: " + message,
          "Wait until its other tasks, such as backups, have finished. Then run the same command"
              + " again.");
    }
    return FULL.matcher(message).find()
        ? ProviderFailures.soldOut(message)
        : ProviderFailures.refused(message);
  }

  private void await(JsonNode response) throws InterruptedException {
    String task = text(response, "data");
    if (!task.startsWith("UPID:")) {
      return;
    }
    Backoff backoff = new Backoff(Duration.ofMinutes(15));
    do {
      String result =
          text(
              get(hostPath(task.split(":", -1)[1]) + "/tasks/" + encode(task) + "/status"),
              "exitstatus");
      if (result.equals("OK") || result.startsWith("WARNINGS")) {
        return;
      }
      if (!result.isEmpty()) {
        throw failure(result);
      }
    } while (backoff.pause());
    throw ProviderFailures.unavailable("the task " + task + " is still running after 15 minutes");
  }
}
