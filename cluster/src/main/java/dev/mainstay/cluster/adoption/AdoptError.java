package dev.mainstay.cluster.adoption;

import dev.mainstay.model.ErrorCode;

/** Error codes for adopting a kubeadm cluster. */
public enum AdoptError implements ErrorCode {
  ADOPTION_FILE_DIFFERS,
  ADOPTION_NOTE,
  ADOPTION_REFUSED,
  ADOPTION_UNSUPPORTED,
  ALREADY_MANAGED,
  NOT_A_KUBEADM_NODE
}
