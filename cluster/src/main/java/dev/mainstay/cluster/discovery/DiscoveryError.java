package dev.mainstay.cluster.discovery;

import dev.mainstay.model.ErrorCode;

/** Error codes for the search for machines. */
public enum DiscoveryError implements ErrorCode {
  SEARCH_RANGE_TOO_LARGE,
  SEARCH_AMBIGUOUS,
  SEARCH_IDENTITY_MISMATCH,
  SEARCH_OLD_ADDRESS_KEPT,

  /**
   * The search could not determine every address. Fix the listed problems, or enter the addresses
   * in the cluster file.
   */
  SEARCH_INCONCLUSIVE
}
