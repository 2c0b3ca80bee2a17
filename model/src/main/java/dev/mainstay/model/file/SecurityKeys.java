package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;
import static dev.mainstay.model.file.Key.section;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.OptOut;
import dev.mainstay.model.Profile;
import java.util.List;

/** Declares the keys for the security of a cluster. */
final class SecurityKeys {
  static final Key<ClusterSpec> SECRETS =
      section("secrets", "Settings for Kubernetes Secrets.")
          .containing(
              List.of(
                  key(
                          "encrypt",
                          Type.BOOLEAN,
                          "If `true`, Secrets are [encrypted at rest](../tasks/encrypt-secrets.md)"
                              + " in etcd. The encryption keys are generated on the masters. You"
                              + " cannot enable this setting together with the `apiServer` flag"
                              + " `encryption-provider-config`.")
                      .defaultRule(
                          "`true`. For an adopted cluster, and with your own encryption"
                              + " configuration, the default is `false`.")
                      .example("secrets: {encrypt: false}")
                      .onChange(
                          "The API servers restart one at a time. Mainstay then encrypts all"
                              + " existing Secrets, or decrypts them if you turned encryption off.")
                      .storedAs(OptOut.SECRETS_ENCRYPTION::valueIn)));

  static final Key<ClusterSpec> PROFILE =
      key(
              "profile",
              Type.choice(Profile.values()),
              "The [security profile](../security.md#security-profiles), which is a predefined set"
                  + " of security settings. `none` keeps the defaults of kubeadm. `baseline` adds"
                  + " only security settings that do not affect workloads. With `cis`, the cluster"
                  + " passes the automated checks of the CIS Kubernetes Benchmark 1.12. Mainstay"
                  + " then rejects any setting that would fail one of these checks.")
          .defaultRule(
              "`baseline` for a new cluster. For a cluster that was created by a Mainstay version"
                  + " without profiles, the default is `none`.")
          .example("profile: cis")
          .onChange(
              "The control plane components and the kubelets restart, one node at a time. Pods keep"
                  + " running.")
          .storedAs(spec -> spec.security().profile().map(Profile::word));

  private SecurityKeys() {}
}
