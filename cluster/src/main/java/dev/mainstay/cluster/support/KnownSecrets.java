package dev.mainstay.cluster.support;

import dev.mainstay.cluster.logs.HiddenValues;
import dev.mainstay.cluster.logs.SecretPatterns;
import dev.mainstay.model.AddonSource;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.ImageSource;
import dev.mainstay.model.NodeSettings;
import dev.mainstay.model.Problem;
import dev.mainstay.model.RegistrySpec;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.UpstreamSpec;
import dev.mainstay.model.components.ApiServerFlags;
import dev.mainstay.model.file.FailoverKeys;
import dev.mainstay.model.file.VolumeBackupKeys;
import dev.mainstay.model.storage.FileModes;
import dev.mainstay.ssh.Secret;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Mutable: collects the values of the secrets that a cluster file has or refers to. */
public final class KnownSecrets {
  private static final Pattern LOGIN = Pattern.compile("://([^/:@\\s]*):?([^/\\s]*)@");

  /** A private file also has keywords and addresses, which a log needs to stay readable. */
  private static final Pattern CREDENTIAL = Pattern.compile("(?![0-9.]+$|/)(?=.*[0-9]|.{16}).{8,}");

  private final Map<String, String> environment;
  private final Set<String> values = new HashSet<>();
  private final Set<Problem> warnings = new LinkedHashSet<>();

  /** {@code others} are secrets from outside the cluster file, such as the sudo password. */
  public KnownSecrets(ClusterSpec spec, Map<String, String> environment, List<Secret> others) {
    this.environment = environment;
    others.forEach(secret -> values.add(new String(secret.reveal(), StandardCharsets.UTF_8)));
    spec.etcdBackup()
        .bucket()
        .ifPresent(bucket -> {
          add("etcd.backup.s3.accessKey", bucket.accessKey());
          add("etcd.backup.s3.secretKey", bucket.secretKey());
        });
    spec.get(VolumeBackupKeys.VOLUMES)
        .backup()
        .ifPresent(backup -> {
          add("volumes.backup.password", backup.password());
          add("volumes.backup.s3.accessKey", backup.bucket().accessKey());
          add("volumes.backup.s3.secretKey", backup.bucket().secretKey());
        });
    spec.get(FailoverKeys.FAILOVER)
        .fence()
        .ifPresent(
            fence -> fence.env().values().forEach(source -> add("failover.fence.env", source)));
    spec.addons().forEach(this::addAddon);
    spec.delivery().mirror().ifPresent(this::addUrl);
    spec.delivery()
        .upstream()
        .mirrors()
        .values()
        .forEach(mirror -> mirror.login().ifPresent(login -> add("upstream.mirrors", login)));
    spec.settings()
        .apiServerFiles()
        .forEach((flag, text) -> {
          if (!ApiServerFlags.isPublic(flag)) {
            addWords(text);
          }
          if (flag.equals("token-auth-file")) {
            text.lines().forEach(line -> values.add(line.split(",", 2)[0].replace("\"", "")));
          }
        });
    spec.machines().stream().map(spec::settingsOf).distinct().forEach(this::addSettings);
  }

  /** Removes these secrets, and whatever else looks like one, from a line. */
  public UnaryOperator<String> redactor() {
    // Hiding a value such as "1" would destroy every line, and reveal that value.
    HiddenValues hidden =
        new HiddenValues(
            values.stream()
                .flatMap(value ->
                    Stream.concat(
                        Stream.of(
                            URLEncoder.encode(value, StandardCharsets.UTF_8),
                            Base64.getEncoder()
                                .encodeToString(value.getBytes(StandardCharsets.UTF_8))),
                        value.lines()))
                .filter(value -> value.strip().length() > 3)
                .toList());
    return line -> SecretPatterns.mask(hidden.redact(line));
  }

  /** The secrets that this machine cannot read, and therefore cannot search for. */
  public List<Problem> warnings() {
    return List.copyOf(warnings);
  }

  private void addAddon(AddonSpec addon) {
    addon.values().secrets().values().forEach(source -> add(addon.key() + ".secretValues", source));
    if (addon.source() instanceof AddonSource.RemoteChart chart) {
      chart.login().ifPresent(login -> add(addon.key(), login));
    }
    for (ImageSource image : addon.images()) {
      if (image instanceof ImageSource.Reference reference) {
        reference.login().ifPresent(login -> add(addon.key() + ".images", login));
      }
    }
  }

  private void addSettings(NodeSettings settings) {
    settings.containerd().proxy().ifPresent(proxy -> addUrl(proxy.url()));
    for (RegistrySpec registry : settings.containerd().registries().values()) {
      registry.login().ifPresent(login -> add("containerd.registries", login));
      registry.client().ifPresent(client -> add("containerd.registries", client.key()));
    }
    settings.host().files().values().stream()
        .filter(file -> !FileModes.isWorldReadable(file.mode()))
        .forEach(file ->
            reveal("host.files", new SecretSource.FromFile(file.source()))
                .ifPresent(this::addWords));
  }

  private void add(String key, SecretSource source) {
    reveal(key, source).ifPresent(values::add);
  }

  private void add(String key, UpstreamSpec.Login login) {
    reveal(key, login.password()).ifPresent(password -> addLogin(login.username(), password));
  }

  private void addLogin(String user, String password) {
    values.add(password);
    values.add(user + ":" + password);
  }

  private void addUrl(String url) {
    Matcher login = LOGIN.matcher(url);
    if (login.find()) {
      String secret = login.group(2).isEmpty() ? login.group(1) : login.group(2);
      values.add(secret);
      addLogin(
          login.group(1),
          URLDecoder.decode(
              secret.replace("+", "%2B").replaceAll("%(?!\\p{XDigit}{2})", "%25"),
              StandardCharsets.UTF_8));
    }
  }

  private void addWords(String text) {
    Stream.of(text.split("[\\s,:=\"']+", -1))
        .filter(CREDENTIAL.asMatchPredicate())
        .forEach(values::add);
  }

  private Optional<String> reveal(String key, SecretSource source) {
    try {
      return Optional.of(source.reveal(key, environment));
    } catch (Failure.InvalidFile unavailable) {
      warnings.add(
          Problem.warning(
              SupportError.SUPPORT_SECRET_UNKNOWN,
              key,
              "this secret is not available here, so the bundle was not searched for it",
              "Provide its variable or file and create the bundle again, or review the bundle"
                  + " before you share it."));
      return Optional.empty();
    }
  }
}
