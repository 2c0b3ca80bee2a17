package dev.mainstay.operations;

import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.autopilot.ClusterFileEdits;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.model.storage.WholeFile;
import dev.mainstay.model.storage.YamlText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Writes changes into a cluster file. */
public final class UpdateClusterFile {
  private UpdateClusterFile() {}

  /**
   * Replaces the file atomically, unless its text stays the same. It keeps its encoding, mode and
   * owner, and a symbolic link is followed.
   *
   * @throws Failure.Failed if the file cannot be read or written
   */
  public static ClusterFileEdits.Result apply(Path file, List<Change> changes) {
    try {
      if (!Files.isRegularFile(file)) {
        throw new IOException("it is not a regular file");
      }
      byte[] bytes = Files.readAllBytes(file);
      Charset encoding = YamlText.encoding(bytes);
      String text = encoding.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      // Only the decoders of UTF-32 drop a byte order mark.
      String mark = text.getBytes(encoding).length < bytes.length ? "\ufeff" : "";
      ClusterFileEdits.Result result = ClusterFileEdits.apply(text, changes);
      if (!result.text().equals(text)) {
        WholeFile.rewrite(file, (mark + result.text()).getBytes(encoding));
      }
      return result;
    } catch (IOException failed) {
      throw new Failure.Failed(
          OperationError.CLUSTER_FILE_NOT_UPDATED,
          "cannot update " + file + ": " + FileErrors.reason(failed),
          "Make these changes in the file yourself: " + Change.describe(changes) + ".");
    }
  }

  /** A warning for each change that a person must make. */
  public static List<Problem> warnings(String file, ClusterFileEdits.Result result) {
    return result.manual().entrySet().stream()
        .map(manual ->
            Problem.warning(
                OperationError.CLUSTER_FILE_NOT_UPDATED,
                file,
                "was not updated, because " + manual.getValue(),
                "Make this change yourself: " + manual.getKey().describe() + "."))
        .toList();
  }
}
