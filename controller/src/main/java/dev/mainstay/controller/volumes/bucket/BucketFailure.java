package dev.mainstay.controller.volumes.bucket;

/** The bucket refuses requests or does not respond. That says nothing about its content. */
public final class BucketFailure extends IllegalStateException {
  public BucketFailure(String message) {
    super(message);
  }
}
