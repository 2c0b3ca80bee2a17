package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;

import dev.mainstay.model.CloudProvider;
import dev.mainstay.model.NodeSpec;
import java.util.List;

/** Declares the keys for an external cloud controller manager. */
public final class CloudKeys {
  public static final FeatureKey<CloudProvider> PROVIDER =
      key(
              CloudProvider.KEY,
              Type.choice(List.of("none", "external")),
              "With `external`, a [cloud controller manager](../tasks/cloud-provider.md)"
                  + " initializes each node before the node accepts pods. List that controller"
                  + " under `addons`.")
          .byDefault("none")
          .elsewhereCalled("cloud", "externalcloudprovider", "cloudcontrollermanager")
          .example("cloudProvider: external")
          .onChange(
              "Mainstay restarts the kubelets in turn, and pods keep running. After a change to"
                  + " `external`, the controller initializes the existing nodes, which stay"
                  + " schedulable.")
          .readAs(
              CloudProvider.NONE,
              (top, name) ->
                  top.text(name).filter("external"::equals).map(_ -> CloudProvider.EXTERNAL),
              CloudProvider::word);

  static final Key<NodeKeys.Member> PROVIDER_ID =
      key(
              NodeSpec.PROVIDER_ID,
              Type.matching("text without spaces", "^\\S+$"),
              "The ID of the node's machine at the [cloud"
                  + " provider](../tasks/cloud-provider.md), in the format that the provider's"
                  + " controller expects. The kubelet registers the Node with this ID.")
          .defaultRule("The cloud controller manager sets the ID, if there is one.")
          .example("masters:\n  m1: {address: 192.0.2.11, providerID: \"example://42\"}")
          .onChange(
              "Mainstay adds the ID to a Node that has none. Kubernetes does not allow an ID to"
                  + " change, so `mainstay apply` refuses a different one unless you replace"
                  + " the node.")
          .storedAs(member -> member.node().providerId());

  private CloudKeys() {}
}
