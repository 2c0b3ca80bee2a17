package dev.mainstay.model.components;

import dev.mainstay.model.ComponentSettings;
import java.util.Map;

/** The EncryptionConfiguration that Mainstay manages on each master. */
public final class EncryptionFile {
  /** The kube-apiserver flag that refers to an EncryptionConfiguration. */
  public static final String FLAG = "encryption-provider-config";

  /** It is below a directory that kubeadm mounts into the API server. */
  public static final String PATH = "/etc/kubernetes/pki/encryption/config.yaml";

  /** The settings with which the API server uses the file. */
  public static final ComponentSettings SETTINGS =
      new ComponentSettings(
          Map.of(), Map.of(FLAG, PATH), ComponentSettings.ContainerdSettings.NONE);

  private EncryptionFile() {}
}
