package dev.mainstay.server.http;

import dev.mainstay.model.ErrorCode;

/** Error codes for rejected requests, with their HTTP status. */
public enum RequestError implements ErrorCode {
  INVALID_REQUEST(400),
  CONFIRMATION_REQUIRED(400),
  SIGN_IN_REQUIRED(401),
  SIGN_IN_FAILED(401),
  PERMISSION_DENIED(403),
  SECOND_PERSON_REQUIRED(403),
  CROSS_SITE_REQUEST(403),
  RESOURCE_NOT_FOUND(404),
  REQUEST_CONFLICT(409),
  REQUEST_TOO_LARGE(413),
  TOO_MANY_SIGN_INS(429);

  final int status;

  RequestError(int status) {
    this.status = status;
  }
}
