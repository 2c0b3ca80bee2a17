package dev.mainstay.cluster.objects;

import dev.mainstay.model.ErrorCode;

/** Error codes for the API objects of the cluster's own components. */
public enum ObjectError implements ErrorCode {
  /** The role or the binding that gives administrators their permissions is missing or edited. */
  ADMIN_ACCESS_LOST,
  /** An API object that the cluster needs is missing, or an essential field of it was changed. */
  OBJECT_DAMAGED,
  OBJECT_NOT_RESTORED
}
