package dev.mainstay.bundle.debian;

import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Command;
import dev.mainstay.model.Architecture;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Downloads Debian packages with apt in a private root, which has its own sources, lists and cache
 * and an empty package database. apt therefore resolves all dependencies as it would for an empty
 * machine. It verifies the archive's signatures with Debian's keys, and does not touch the packages
 * of this machine.
 */
public final class DebianPackages implements DebianSource {
  private static final Path KEYRING = Path.of("/usr/share/keyrings/debian-archive-keyring.gpg");

  /** Where this machine's own apt has its settings. */
  private static final Path MACHINE = Path.of("/etc/apt");

  private final Map<String, String> environment;
  private final Architecture architecture;
  private final boolean withDependencies;

  public DebianPackages(Architecture architecture, Map<String, String> environment) {
    this(architecture, environment, true);
  }

  private DebianPackages(
      Architecture architecture, Map<String, String> environment, boolean withDependencies) {
    this.architecture = architecture;
    this.environment = Map.copyOf(environment);
    this.withDependencies = withDependencies;
  }

  @Override
  public DebianSource withoutDependencies() {
    return new DebianPackages(architecture, environment, false);
  }

  /**
   * One downloaded package.
   *
   * @param name without the architecture
   * @param version with its epoch
   */
  public record Deb(String name, String version, Path file) {
    /** Unpacks its files into {@code folder}, which is made if it is not there. */
    public void unpack(Path folder, Map<String, String> environment)
        throws IOException, InterruptedException {
      Files.createDirectories(folder);
      new Command(
              List.of("dpkg-deb", "--extract", file.toString(), folder.toString()),
              folder,
              environment)
          .lines("");
    }
  }

  /**
   * All packages that were downloaded together.
   *
   * @param suite {@code bookworm}
   * @param packages by name, including the dependencies that were downloaded
   */
  public record Downloaded(String suite, Map<String, Deb> packages) {
    /** The package {@code name}, which is there because it was asked for. */
    public Deb get(String name) {
      Deb found = packages.get(name);
      if (found == null) {
        throw new BundleException(
            BundleError.DEBIAN_MIRROR_INCOMPLETE,
            "Debian " + suite,
            "the package " + name + " was not downloaded",
            "");
      }
      return found;
    }
  }

  /** Whether this machine can download Debian packages. */
  public boolean isUsable() {
    try {
      check();
      return true;
    } catch (BundleException missing) {
      return false;
    }
  }

  /** Refuses a machine that cannot download Debian packages, before any long work. */
  public void check() {
    apt("apt-get");
    apt("dpkg-deb");
    if (!Files.isReadable(KEYRING)) {
      throw new BundleException(
          BundleError.BUILD_TOOL_MISSING,
          KEYRING.toString(),
          "Debian's archive keyring is missing, so packages cannot be verified",
          "Run `apt-get install debian-archive-keyring`.");
    }
  }

  @Override
  public Downloaded download(String suite, List<String> names, Path root)
      throws IOException, InterruptedException {
    check();
    prepare(root, suite);
    Map<String, String> env = new HashMap<>(environment);
    env.put("APT_CONFIG", root.resolve("apt.conf").toString());
    env.put("LC_ALL", "C.UTF-8");
    env.put("DEBIAN_FRONTEND", "noninteractive");
    String advice = "Run `apt-get update` to check that this machine can reach the Debian archive.";
    new Command(
            List.of(apt("apt-get"), "-q", "-o", "APT::Update::Error-Mode=any", "update"), root, env)
        .lines(advice);

    Path archives = root.resolve("var/cache/apt/archives");
    List<String> line = new ArrayList<>(List.of(apt("apt-get"), "-q"));
    line.addAll(
        withDependencies ? List.of("-y", "--download-only", "install") : List.of("download"));
    line.addAll(names);
    new Command(line, archives, env).lines(advice);

    Map<String, Deb> packages = new TreeMap<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(archives, "*.deb")) {
      for (Path file : files) {
        Deb found = describe(file, root);
        packages.put(found.name(), found);
      }
    }
    return new Downloaded(suite, packages);
  }

  private void prepare(Path root, String suite) throws IOException, InterruptedException {
    for (String directory :
        List.of(
            "etc/apt/apt.conf.d",
            "etc/apt/preferences.d",
            "etc/apt/sources.list.d",
            "etc/apt/trusted.gpg.d",
            "var/lib/apt/lists/partial",
            "var/lib/dpkg",
            "var/cache/apt/archives/partial",
            "var/log/apt")) {
      Files.createDirectories(root.resolve(directory));
    }
    Files.createFile(root.resolve("var/lib/dpkg/status"));
    Files.write(
        root.resolve("etc/apt/sources.list"),
        DebianMirror.ofMachine(MACHINE)
            .withSecurity()
            .signedBy(List.of(KEYRING))
            .lines(suite, "arch=" + architecture));
    Files.writeString(
        root.resolve("apt.conf"),
        """
        Dir "%1$s/";
        Dir::State::status "%1$s/var/lib/dpkg/status";
        Dir::Log "%1$s/var/log/apt";
        Dir::Etc::netrc "%4$s/auth.conf";
        Dir::Etc::netrcparts "%4$s/auth.conf.d";
        APT::Architecture "%2$s";
        APT::Architectures { "%2$s"; };
        APT::Install-Recommends "false";
        // The directory belongs to the caller alone, so apt cannot step down to its own user in it.
        APT::Sandbox::User "root";
        Acquire::Languages "none";
        Acquire::Retries "3";
        // Nobody else works in this root, and locking would ask for more rights.
        Debug::NoLocking "true";
        %3$s
        """
            .formatted(
                root,
                architecture,
                String.join(
                    "\n",
                    AptSettings.among(
                        new Command(List.of(apt("apt-config"), "dump"), root, environment)
                            .lines(""))),
                MACHINE));
  }

  private Deb describe(Path file, Path root) throws IOException, InterruptedException {
    List<String> fields =
        new Command(
                List.of(
                    apt("dpkg-deb"),
                    "--show",
                    "--showformat=${Package}\\n${Version}\\n",
                    file.toString()),
                root,
                environment)
            .lines("");
    if (fields.size() != 2) {
      throw new BundleException(
          BundleError.BUILD_TOOL_FAILED, file.toString(), "the file is not a Debian package", "");
    }
    return new Deb(fields.get(0), fields.get(1), file);
  }

  private String apt(String program) {
    return Command.find(program, environment, "/usr/bin")
        .map(Path::toString)
        .orElseThrow(() ->
            new BundleException(
                BundleError.BUILD_TOOL_MISSING,
                "this machine",
                program
                    + " is not installed, but Mainstay needs it to download and verify the Debian"
                    + " packages for the hosts",
                "Create the bundle on a Debian or Ubuntu machine, then copy the bundle's directory"
                    + " into this machine's cache."));
  }
}
