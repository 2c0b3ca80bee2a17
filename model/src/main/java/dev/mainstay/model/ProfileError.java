package dev.mainstay.model;

/** Error codes for security profiles. */
public enum ProfileError implements ErrorCode {
  PROFILE_CONFLICT
}
