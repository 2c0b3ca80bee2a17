package dev.mainstay.features.addons.releases;

import dev.mainstay.model.ErrorCode;

/** Error codes for add-ons. */
public enum ChartError implements ErrorCode {
  ADDON_INVALID,
  /** The add-on's release, or one of its objects, already exists and has another owner. */
  ADDON_CONFLICT,
  ADDON_FAILED,
  ADDON_REJECTED,
  ADDON_NOT_VERIFIED,
  ADDON_CRD_OUTDATED,
  ADDON_PLAN_OUTDATED,
  ADDON_QUERY_FAILED,
  ADDON_DRIFT_UNKNOWN,
  ADDON_DELETES_VOLUMES,
  ADDON_UNHEALTHY,
  LOCAL_VOLUMES_ON_NODE
}
