package dev.mainstay.model;

import dev.mainstay.model.UpstreamSpec.Login;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Where the objects of an add-on come from. */
public sealed interface AddonSource {
  /** The entries of a {@link ManifestList}, or else this source alone. */
  default List<AddonSource> parts() {
    return List.of(this);
  }

  /** Two or more {@link LocalManifests} or {@link RemoteManifests}. */
  record ManifestList(List<AddonSource> parts) implements AddonSource {
    public ManifestList {
      parts = List.copyOf(parts);
    }
  }

  /**
   * A chart that is part of Mainstay.
   *
   * @param addresses the address ranges of the load balancer; empty for the other add-ons
   */
  record BuiltIn(BuiltInAddon addon, List<AddressRange> addresses, IngressSpec ingress)
      implements AddonSource {

    public BuiltIn {
      addresses = List.copyOf(addresses);
    }
  }

  /** A chart directory or a chart archive on the control machine. */
  record LocalChart(Path path) implements AddonSource {}

  /**
   * A chart in a chart repository or in an OCI registry.
   *
   * @param chart its name in {@code repository}, or its {@code oci://} URL
   * @param repository without credentials; empty for an OCI registry
   * @param version one exact version
   * @param ca the CA certificates to trust for the server
   */
  record RemoteChart(
      String chart,
      Optional<URI> repository,
      String version,
      Optional<Login> login,
      Optional<Path> ca)
      implements AddonSource {}

  /** A manifest file, or a directory of manifest files, on the control machine. */
  record LocalManifests(Path path) implements AddonSource {}

  /** A manifest file on a web server. {@code sha256} has 64 lower-case hexadecimal digits. */
  record RemoteManifests(URI url, String sha256) implements AddonSource {}

  /** The add-on has no objects, and only delivers images. */
  record None() implements AddonSource {}
}
