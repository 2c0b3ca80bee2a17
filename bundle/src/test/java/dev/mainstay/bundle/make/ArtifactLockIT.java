package dev.mainstay.bundle.make;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.ArtifactLock;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.Digests;
import dev.mainstay.bundle.Pins;
import dev.mainstay.model.KubernetesVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ArtifactLockIT extends FetchTestBase {
  private Path file() {
    return directory.resolve("cluster.yaml.lock");
  }

  private ArtifactLock reopened() {
    return ArtifactLock.beside(directory.resolve("cluster.yaml"));
  }

  /** Fetches and records, then continues as another machine with only the lock file. */
  private void fetchOnAnotherMachine(Pins pins) throws IOException {
    lock = reopened();
    fetch(pins);
    lock.save();
    BundleCache.delete(cache.directory());
    lock = reopened();
  }

  @Test
  void recordsTheFirstFetchAndAcceptsTheSameContentAgain() throws IOException {
    fetchOnAnotherMachine(PINS);
    String recorded = Files.readString(file());
    String manifest = server.path("/v2/etcd/manifests/sha256:");

    assertThat(recorded)
        .contains(
            "\"kubeadm v1.36.8 amd64\" : \"sha256:" + Digests.of(server.content(KUBEADM)),
            manifest.substring(manifest.indexOf("sha256:")));
    fetchOnAnotherMachine(PINS);
    assertThat(file()).hasContent(recorded);
  }

  @Test
  void refusesAFileThatWasReplacedTogetherWithItsChecksum() throws IOException {
    fetchOnAnotherMachine(PINS);
    server.publish(KUBEADM, FakeUpstream.program("replaced"));

    assertThatThrownBy(() -> fetch(PINS))
        .hasMessageStartingWith(file() + ": kubeadm v1.36.8 amd64 has the digest")
        .hasMessageContaining("If you trust the new content, remove the entry \"");
    assertThat(cache.list()).isEmpty();
  }

  @Test
  void refusesATagThatWasMoved() throws IOException {
    fetchOnAnotherMachine(PINS);
    server.image("other.example/pause", PINS.image("pause"));

    assertThatThrownBy(() -> fetch(PINS)).hasMessageContaining("registry.k8s.io/pause 3.");
  }

  @Test
  void doesNotRunAReplacedKubeadm() throws IOException {
    Pins patch = Pins.of(new KubernetesVersion(1, 36, 77));
    String kubeadm = "/v1.36.77/bin/linux/amd64/kubeadm";
    server.release(patch, "amd64");
    server.publish(kubeadm, FakeUpstream.utf8("#!/bin/sh\n# " + patch.images()));
    fetchOnAnotherMachine(patch);
    Path trace = directory.resolve("ran");
    server.publish(kubeadm, FakeUpstream.utf8("#!/bin/sh\n: > " + trace));

    assertThatThrownBy(() -> fetch(patch)).hasMessageContaining("the lock file recorded");
    assertThat(trace).doesNotExist();
  }

  @Test
  void refusesACachedBundleThatDiffers() throws IOException {
    fetchOnAnotherMachine(PINS);
    server.publish(KUBEADM, FakeUpstream.program("replaced"));
    lock = ArtifactLock.none();
    Bundle cached = fetch(PINS);

    assertThatThrownBy(() -> reopened().verify(cached))
        .hasMessageContaining("Delete the cached bundle " + cached.directory());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "<<<<<<< HEAD", "{\"format\": 2, \"digests\": {}}"})
  void refusesADamagedFile(String content) throws IOException {
    Files.writeString(file(), content);

    assertThatThrownBy(this::reopened).hasMessageContaining("cannot read the lock file");
  }
}
