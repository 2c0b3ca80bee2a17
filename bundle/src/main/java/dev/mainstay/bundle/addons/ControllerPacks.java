package dev.mainstay.bundle.addons;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.AddonCache;
import dev.mainstay.bundle.AddonFiles;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Source;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.bundle.debian.AptFirst;
import dev.mainstay.bundle.make.Making;
import dev.mainstay.bundle.tools.ControllerProgram;
import dev.mainstay.bundle.tools.HostTools;
import dev.mainstay.bundle.tools.JavaRuntime;
import dev.mainstay.bundle.tools.PackedTools;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.Message;
import dev.mainstay.model.Role;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Provides the node controller and its Java runtime. Fetched and built bundles use the same ones.
 *
 * @param classes has the controller, and in an installed package also the runtime
 */
record ControllerPacks(
    AddonStore store, Upstream upstream, Map<String, String> environment, ClassLoader classes) {
  AddonFiles program(Architecture architecture) {
    String name = ControllerProgram.NAME + " for " + architecture;
    ControllerProgram program =
        Making.guarded(name, store.bundles(), () -> new ControllerProgram(classes));
    return store
        .silent()
        .get(
            key(Pack.NODE_CONTROLLER, architecture, program.fingerprint()),
            name,
            Source.BUILD,
            draft ->
                draft.addArchive(
                    ControllerProgram.NAME,
                    ControllerProgram.DIRECTORY,
                    Set.of(Role.MASTER),
                    architecture,
                    program.write(draft.scratch())));
  }

  AddonFiles runtime(Architecture architecture) {
    String name = JavaRuntime.NAME + " for " + architecture;
    PackedTools packed = new PackedTools(classes, JavaRuntime.NAME);
    Optional<String> digest =
        Making.guarded(name, store.bundles(), () -> packed.digest(architecture));
    if (digest.isEmpty()) {
      return download(architecture, name);
    }
    return store
        .silent()
        .get(
            key(Pack.JAVA_RUNTIME, architecture, digest.get()),
            name,
            Source.FETCH,
            draft ->
                add(
                    draft,
                    architecture,
                    packed.copy(
                        architecture, draft.scratch().resolve(JavaRuntime.NAME + ".tar.gz"))));
  }

  private AddonFiles download(Architecture architecture, String name) {
    try {
      return store.download(
          key(Pack.JAVA_RUNTIME, architecture, JavaRuntime.fingerprint()),
          name,
          upstream,
          (draft, downloads) -> {
            AptFirst debian = new AptFirst(upstream, environment, downloads, draft.parts());
            String what = "the packages of the Java runtime";
            add(
                draft,
                architecture,
                draft
                    .parts()
                    .run(
                        JavaRuntime.NAME,
                        part ->
                            debian.get(
                                architecture, what, draft.scratch(), part, JavaRuntime::download)));
          });
    } catch (BundleException.Unreachable unreachable) {
      throw new BundleException.Unreachable(
          unreachable.code(),
          unreachable.where(),
          unreachable.what(),
          Message.of(
              "%s Fast failover needs a Java runtime for the masters. Without access to Debian's"
                  + " archive, use a Mainstay package, which includes the runtime. Or run %s on a"
                  + " connected machine, and copy the directory `addons` of its bundle cache.",
              unreachable.remedy(), mainstay("bundle fetch --arch " + architecture)));
    }
  }

  private static void add(AddonDraft draft, Architecture architecture, HostTools.Archive archive)
      throws IOException {
    draft.addArchive(
        JavaRuntime.NAME, JavaRuntime.DIRECTORY, Set.of(Role.MASTER), architecture, archive);
  }

  private static AddonCache.Key key(Pack pack, Architecture architecture, String fingerprint) {
    return new AddonCache.Key(pack.word(), architecture + "-" + AddonCache.Key.digest(fingerprint));
  }
}
