package dev.mainstay.features.volumes;

import dev.mainstay.cluster.nodes.data.ClaimName;
import java.util.List;

/** A step that works on one transfer, and so concerns its claims. */
public interface TransferAction extends VolumeAction {
  Transfer transfer();

  @Override
  default List<ClaimName> claims() {
    return transfer().claims();
  }
}
