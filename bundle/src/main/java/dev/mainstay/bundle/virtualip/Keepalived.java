package dev.mainstay.bundle.virtualip;

import dev.mainstay.bundle.tools.DebianPack;
import dev.mainstay.model.Role;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** keepalived for the virtual IP. */
public final class Keepalived {
  public static final String NAME = "keepalived";

  /** Where masters have it. */
  public static final String FOLDER = "/usr/local/lib/mainstay/keepalived";

  /** Debian's keepalived exits if the file with its build options is missing. */
  public static final DebianPack PACK =
      new DebianPack(
          NAME,
          List.of("usr/sbin/" + NAME),
          Map.of(NAME, "1:2.3.3-1"),
          FOLDER,
          Set.of(Role.MASTER),
          Map.of("etc/keepalived/keepalived.config-opts", "cfg"));

  private Keepalived() {}
}
