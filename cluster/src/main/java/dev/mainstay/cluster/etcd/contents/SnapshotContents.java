package dev.mainstay.cluster.etcd.contents;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.stored.StoredFormat;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The objects of each {@link StoredKind} in an etcd snapshot, as they were when it was taken. */
public final class SnapshotContents {
  /** A revision has this length, and a deletion has one more byte. */
  private static final int REVISION_SIZE = 17;

  private final Map<String, ByteBuffer> values = new TreeMap<>();

  /** Reads the unencrypted {@code snapshot}, whose checksum the caller has verified. */
  public SnapshotContents(Path snapshot) throws IOException {
    try (FileChannel file = FileChannel.open(snapshot)) {
      new BoltFile(file).forEach("key", this::add);
    }
  }

  /** The revisions arrive from old to new. */
  private void add(ByteBuffer revision, ByteBuffer keyValue) {
    Protobuf entry = Protobuf.of(keyValue);
    String key = Protobuf.text(entry.bytes(1));
    if (revision.limit() > REVISION_SIZE) {
      values.remove(key);
    } else if (Stream.of(StoredKind.values()).anyMatch(kind -> kind.hasKey(key))) {
      values.put(key, entry.bytes(5));
    }
  }

  /** Sorted by name. Throws {@link Failure.Refused} if the API server has encrypted one of them. */
  public List<JsonNode> list(StoredKind kind) {
    return values.entrySet().stream()
        .filter(entry -> kind.hasKey(entry.getKey()))
        .map(entry -> kind.decode(entry.getValue()).orElseThrow(() -> encrypted(entry.getKey())))
        .toList();
  }

  /** The stored configuration; empty if it is missing, encrypted or unreadable. */
  public Optional<ClusterSpec> configuration() {
    return values.entrySet().stream()
        .filter(entry -> StoredKind.CONFIGURATION.hasKey(entry.getKey()))
        .flatMap(entry -> StoredKind.CONFIGURATION.decode(entry.getValue()).stream())
        .map(map -> Fields.text(map, "/data/cluster.json"))
        .findFirst()
        .flatMap(stored -> {
          StoredFormat.refuseNewer(stored);
          return ClusterApi.recordedIn(stored);
        });
  }

  private static Failure encrypted(String key) {
    return new Failure.Refused(
        EtcdError.BACKUP_DECRYPTION_FAILED,
        "the API server has encrypted " + key + ", so only a running cluster can read it",
        Message.of(
            "Nothing was changed. Run %s, and then %s.",
            mainstay("etcd restore latest --identity FILE"), mainstay("volumes restore --all")));
  }
}
