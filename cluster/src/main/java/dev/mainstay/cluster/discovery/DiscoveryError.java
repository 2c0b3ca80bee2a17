package dev.mainstay.cluster.discovery;

import dev.mainstay.model.ErrorCode;

/** Error codes for the search for machines. */
public enum DiscoveryError implements ErrorCode {
  SEARCH_RANGE_TOO_LARGE,
  SEARCH_AMBIGUOUS,
  SEARCH_IDENTITY_MISMATCH,
  SEARCH_INCONCLUSIVE
}
