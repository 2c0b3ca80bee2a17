package dev.mainstay.features.adoption;

import dev.mainstay.model.ErrorCode;

/** Error codes for adopting a kubeadm cluster. */
public enum AdoptError implements ErrorCode {
  ADOPTION_FILE_DIFFERS,
  /** The adoption can proceed, but you must take care of something yourself. */
  ADOPTION_NOTE,
  ADOPTION_REFUSED,
  /** Mainstay cannot manage this setup, or would lose a setting. */
  ADOPTION_UNSUPPORTED,
  ALREADY_MANAGED,
  NOT_A_KUBEADM_NODE
}
