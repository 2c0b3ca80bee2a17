package dev.mainstay.bundle.tools;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.debian.DebianPackages;
import dev.mainstay.model.Architecture;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The runtime from Debian's archive and the controller, in a root that has nothing else. */
@Tag("root")
@Tag("apt")
final class JavaRuntimeIT {
  private static final String JAVA = JavaRuntime.DIRECTORY + "/bin/java";
  private static final String JARS = ControllerProgram.DIRECTORY + "/lib/*";

  @TempDir private static Path work = Path.of("");

  private static Path root() {
    return work.resolve("root");
  }

  @BeforeAll
  @Timeout(600)
  static void install() throws Exception {
    Architecture here = Architecture.here();
    unpack(
        JavaRuntime.download(new DebianPackages(here, System.getenv()), here, work),
        JavaRuntime.DIRECTORY);
    unpack(
        new ControllerProgram(JavaRuntimeIT.class.getClassLoader()).write(work),
        ControllerProgram.DIRECTORY);
    // Without these files, Java spends seconds on collecting entropy.
    Path devices = Files.createDirectory(root().resolve("dev"));
    Files.write(devices.resolve("urandom"), entropy());
    Files.write(devices.resolve("random"), entropy());
    // The launcher finds its directory through this link.
    Files.createSymbolicLink(
        Files.createDirectories(root().resolve("proc/self")).resolve("exe"), Path.of(JAVA));
  }

  private static byte[] entropy() {
    byte[] bytes = new byte[1 << 20];
    new Random(1).nextBytes(bytes);
    return bytes;
  }

  private static void unpack(HostTools.Archive archive, String directory) throws Exception {
    Path target = Files.createDirectories(root().resolve(directory.substring(1)));
    run(List.of("tar", "-xf", archive.file().toString(), "-C", target.toString()));
  }

  @Test
  void runsTheController() throws Exception {
    assertThat(java("-cp", JARS, "dev.mainstay.controller.Main", "--version")).isNotBlank();
    assertThat(root().resolve(JavaRuntime.DIRECTORY.substring(1) + "/share/doc"))
        .isDirectoryContaining("glob:**/openjdk-25-jre-headless");
  }

  @Test
  void hasTlsJsonAndChildProcessesInAnyLocale() throws Exception {
    Path classes =
        Path.of(RuntimeProbe.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    run(List.of("cp", "-r", classes.toString(), root().resolve("probe").toString()));

    assertThat(
            java(
                "-Duser.language=de",
                "-Duser.country=DE",
                "-cp",
                JARS + ":/probe",
                RuntimeProbe.class.getName(),
                JAVA,
                keyStore("RSA"),
                keyStore("EC")))
        .contains(
            "child openjdk 25",
            "https 200\nhttps 200\n",
            "json Lease[holder=m1, renewed=1970-01-01T00:00:00Z, votes=[1]]",
            "key true",
            "logged",
            "providers 1");
  }

  private static String keyStore(String algorithm) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-genkeypair", "-dname", "CN=probe", "-ext", "san=ip:127.0.0.1"));
    command.addAll(List.of("-keyalg", algorithm, "-storepass", RuntimeProbe.PASSWORD));
    command.addAll(List.of("-keystore", root().resolve(algorithm).toString()));
    run(command);
    return "/" + algorithm;
  }

  private static String java(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("chroot", root().toString(), JAVA));
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of(arguments));
    return run(command);
  }

  private static String run(List<String> command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
