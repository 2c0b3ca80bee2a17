package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scripts of the last commit, with only the programs and options that macOS has. */
final class MacE2E {
  @TempDir Path directory = Path.of("");

  private String onMac(String script) {
    return Program.local(
        "bash",
        "-ec",
        """
        bash mac-programs.sh "$0/bin"
        git clone -q .. "$0/my checkout"
        cd "$0/my checkout"
        PATH=$0/bin exec bash -ec "$1"
        """,
        directory.toString(),
        script);
  }

  @Test
  void theLauncherAndTheZipWork() {
    assertThat(
            onMac(
                """
                ./mainstay --version
                ./mainstay > /dev/null 2> errors || ! grep unbound errors
                test -s cli/target/start.jsa
                ./package zip
                unzip -q dist/*.zip -d unpacked
                unpacked/*/mainstay --help
                """))
        .contains("mainstay: building", "kubeconfig")
        .doesNotContain("command not found", "not on macOS");
  }

  @Test
  void downloadsTheJdkForAppleSilicon() {
    assertThat(
            onMac(
                """
                . dev/jdk.sh
                cd ..
                home=jdk-25/Contents/Home
                mkdir -p $home/bin v3/assets/latest/25
                touch $home/bin/javac
                tar -czf jdk.tgz jdk-25
                digest=$(shasum -a 256 jdk.tgz)
                printf '[{"package": {"checksum": "%s", "link": "file://%s/jdk.tgz"}}]' "${digest%% *}" "$PWD" > v3/assets/latest/25/hotspot
                curl() { echo "$*" >&2; command curl "$@"; }
                export XDG_CACHE_HOME=$PWD/cache MAINSTAY_ADOPTIUM=file://$PWD
                get_temurin
                test -e cache/mainstay/jdk/$home/bin/javac
                """))
        .contains("architecture=aarch64", "os=mac");
  }
}
