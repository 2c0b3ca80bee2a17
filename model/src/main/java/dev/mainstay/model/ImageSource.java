package dev.mainstay.model;

import dev.mainstay.model.UpstreamSpec.Login;
import java.nio.file.Path;
import java.util.Optional;

/** An image that an add-on delivers to the nodes. */
public sealed interface ImageSource {
  /**
   * An image that the control machine pulls from a registry.
   *
   * @param reference as a pod would name it, with a tag, a digest or both: {@code nginx:1.29}
   */
  record Reference(String reference, Optional<Login> login) implements ImageSource {}

  /** An image archive on the control machine, which contains the names of its images. */
  record Archive(Path path) implements ImageSource {}
}
