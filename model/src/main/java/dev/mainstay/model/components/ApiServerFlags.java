package dev.mainstay.model.components;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.HostVolume;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.model.storage.YamlText;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the flags of kube-apiserver. A flag that takes a file refers to a file on the control
 * machine, relative to the cluster file, and Mainstay copies that file to the masters. A path in a
 * directory that kubeadm mounts into the API server refers to a file on the masters instead.
 *
 * @param path finds what a text in the cluster file names on this machine
 * @param readsFiles whether the cluster file lies on this machine; else the files it names do not
 */
public record ApiServerFlags(
    YamlFile yaml, Function<String, Path> path, boolean readsFiles, List<HostVolume> volumes) {
  /** Where a master has the files. */
  public static final String FOLDER = "/etc/mainstay/apiserver";

  /** Flags that name a file, and whether others than root may know what is in it. */
  private static final Map<String, Boolean> FILES =
      Map.ofEntries(
          Map.entry("admission-control-config-file", true),
          Map.entry("audit-policy-file", true),
          Map.entry("audit-webhook-config-file", false),
          Map.entry("authentication-config", true),
          Map.entry("authentication-token-webhook-config-file", false),
          Map.entry("authorization-config", true),
          Map.entry("authorization-policy-file", true),
          Map.entry("authorization-webhook-config-file", false),
          Map.entry("egress-selector-config-file", true),
          Map.entry("encryption-provider-config", false),
          Map.entry("oidc-ca-file", true),
          Map.entry("token-auth-file", false),
          Map.entry("tracing-config-file", true));

  /** What kubeadm mounts into the apiserver. */
  private static final List<String> MOUNTED =
      List.of(
          "/etc/kubernetes/pki/",
          "/etc/ssl/certs/",
          "/etc/ca-certificates/",
          "/usr/share/ca-certificates/",
          "/usr/local/share/ca-certificates/");

  /** What it sees beside those: what Red Hat's hosts have, and the files of other flags. */
  private static final List<String> SEEN_TOO =
      List.of("/etc/pki/ca-trust/", "/etc/pki/tls/certs/", FOLDER + "/");

  /** What is there once kubeadm has made a master. */
  private static final Pattern OF_KUBEADM =
      Pattern.compile(
          "/etc/kubernetes/pki/((etcd/)?ca|front-proxy-ca|front-proxy-client|apiserver[a-z-]*|etcd/[a-z-]+|sa)\\.(crt|key|pub)");

  private static final String OF_KUBECONFIG =
      "certificate-authority|client-certificate|client-key|tokenFile";

  /** The keys under which files of such flags name further files. */
  private static final Map<String, String> FURTHER =
      Map.of(
          "admission-control-config-file",
          "path|kubeConfigFile",
          "audit-webhook-config-file",
          OF_KUBECONFIG,
          "authentication-token-webhook-config-file",
          OF_KUBECONFIG,
          "authorization-config",
          "kubeConfigFile",
          "authorization-webhook-config-file",
          OF_KUBECONFIG,
          "egress-selector-config-file",
          "caBundle|clientCert|clientKey");

  private static final long MOST_BYTES = 256 * 1024;

  /** Where a master has the file of {@code flag}. */
  public static String path(String flag) {
    return FOLDER + "/" + flag;
  }

  /** The flags whose file Mainstay can copy to the masters. */
  public static Set<String> withFiles() {
    return FILES.keySet();
  }

  /** Whether kubeadm creates the certificate or key {@code file} on every master. */
  public static boolean isOfKubeadm(String file) {
    return OF_KUBEADM.matcher(file).matches();
  }

  /** Whether kubeadm or Mainstay may mount a volume at {@code directory} in the API server. */
  public static boolean isMountPoint(String directory) {
    return MOUNTED.contains(directory + "/") || SEEN_TOO.contains(directory + "/");
  }

  /** Whether the file of {@code flag} holds no secrets, so that the cluster may keep a copy. */
  public static boolean isPublic(String flag) {
    return FILES.getOrDefault(flag, false);
  }

  /** Those of {@code flags} that name a file which masters have to have themselves, by flag. */
  public static Map<String, String> onHosts(Map<String, String> flags) {
    Map<String, String> files = new TreeMap<>();
    flags.forEach((flag, file) -> {
      if (FILES.containsKey(flag)
          && MOUNTED.stream().anyMatch(file::startsWith)
          && !isOfKubeadm(file)) {
        files.put(flag, file);
      }
    });
    return files;
  }

  /** The flags as the API server receives them, and the content of each referenced file by flag. */
  public record Flags(Map<String, String> flags, Map<String, String> files) {}

  public Flags read(Value value, ManagedSettings.Values managed) {
    Map<String, String> flags = new HashMap<>();
    Map<String, String> files = new HashMap<>();
    yaml.entries(value)
        .forEach((key, entry) -> {
          if (!FlagSyntax.check(yaml, key, entry) || managed.handle(key, entry, yaml)) {
            return;
          }
          if (key.equals("anonymous-auth")
              && yaml.text(entry).filter("false"::equals).isPresent()) {
            yaml.error(
                ClusterFileError.ANONYMOUS_AUTH_REQUIRED,
                entry,
                "anonymous requests cannot be disabled, because the kubelet probes kube-apiserver"
                    + " without credentials and would keep restarting it when the probes fail",
                "To limit anonymous requests to the health endpoints, set authentication-config to"
                    + " a file that contains \"anonymous: {enabled: true, conditions: [{path:"
                    + " /livez}, {path: /readyz}, {path: /healthz}]}\".");
          }
          yaml.text(entry)
              .ifPresent(text -> {
                if (FILES.containsKey(key) && MOUNTED.stream().noneMatch(text::startsWith)) {
                  flags.put(key, path(key));
                  if (readsFiles) {
                    readFile(entry, key, text, files);
                  }
                } else {
                  flags.put(key, text);
                }
              });
        });
    yaml.entry(value, NodePortRange.FLAG).ifPresent(range -> NodePortRange.check(yaml, range));
    return new Flags(flags, files);
  }

  private void readFile(Value at, String flag, String text, Map<String, String> files) {
    Path file = path.apply(text);
    String advice =
        "Specify a file on the control machine; Mainstay copies it to the masters. If the cluster"
            + " already uses the file, the masters have a copy at "
            + path(flag)
            + ".";
    try {
      if (!Files.isRegularFile(file)) {
        unusable(at, file + " does not exist on this machine", advice);
      } else if (Files.size(file) > MOST_BYTES) {
        unusable(at, file + " is larger than 256 KiB", "");
      } else {
        String content = YamlText.read(file);
        files.put(flag, content);
        refuseFurtherFiles(at, flag, file, content);
      }
    } catch (CharacterCodingException binary) {
      unusable(at, file + " is not UTF-8 text", "Save the file as UTF-8.");
    } catch (IOException unreadable) {
      unusable(at, file + " cannot be read: " + FileErrors.reason(unreadable), "");
    }
  }

  private void unusable(Value at, String what, String advice) {
    yaml.error(ClusterFileError.REFERENCED_FILE_UNUSABLE, at, what, advice);
  }

  /** The apiserver would not start without a file that is named in another one. */
  private void refuseFurtherFiles(Value at, String flag, Path file, String content) {
    String keys = FURTHER.get(flag);
    if (keys == null) {
      return;
    }
    Matcher named =
        Pattern.compile(
                "(?m)^[^#\\n]*?(?<![\\w-])(" + keys + ")[\"']?:[ \\t]+[\"']?([^\\s\"'#,}]+)")
            .matcher(content);
    while (named.find()) {
      String further = named.group(2);
      boolean isNone = further.equals("null") || further.equals("~");
      if (!isNone
          && volumes.stream().noneMatch(volume -> volume.contains(further))
          && Stream.of(MOUNTED, SEEN_TOO).flatMap(List::stream).noneMatch(further::startsWith)) {
        yaml.error(
            ClusterFileError.NESTED_FILE_REFERENCE,
            at,
            "%s:%d: %s refers to another file, %s, which Mainstay does not copy to the masters"
                .formatted(
                    file,
                    content.substring(0, named.start(1)).lines().count(),
                    named.group(1),
                    further),
            named.group(1).equals("path")
                ? "Put the content of %s under \"configuration:\", and remove \"path:\"."
                    .formatted(further)
                : "Copy %s to /etc/kubernetes/pki/ on every master, and set %s to the path of the copy."
                    .formatted(further, named.group(1)));
      }
    }
  }
}
