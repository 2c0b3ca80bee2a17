package dev.mainstay.model.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.Failure;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class YamlTextTest {
  private static final String FILE =
      "name: demo # caf\u00e9 \ud83d\ude80\nkubernetes: 1.36.3\nmasters: {m1: 192.0.2.11}\n";

  @TempDir Path folder = Path.of("");

  private Path written(String text, String encoding) throws IOException {
    return Files.write(folder.resolve("cluster.yaml"), text.getBytes(Charset.forName(encoding)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void readsWhatYamlAllows(String encoding) throws Exception {
    for (String text : new String[] {FILE, "a", "", "\n"}) {
      assertThat(YamlText.read(written(text, encoding))).isEqualTo(text);
      assertThat(YamlText.read(written("\ufeff" + text, encoding))).isEqualTo(text);
    }
    ClusterFile.Decoded decoded =
        ClusterFile.read(written("\ufeff" + FILE.replace("name", "nmae"), encoding), folder);
    assertThat(decoded.problems().getFirst().where()).endsWith("cluster.yaml:1:1");
  }

  @Test
  void whatIsNoTextIsSaidToBeNone() throws Exception {
    Path latin = written("name: caf\u00e9\n", "ISO-8859-1");
    assertThatThrownBy(() -> YamlText.read(latin)).isInstanceOf(CharacterCodingException.class);
    assertThatThrownBy(() -> ClusterFile.read(latin, folder))
        .isInstanceOf(Failure.InvalidFile.class)
        .hasMessageContaining("is not UTF-8 text");
  }
}
