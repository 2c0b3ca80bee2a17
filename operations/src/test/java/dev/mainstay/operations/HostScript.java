package dev.mainstay.operations;

import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.ssh.RemoteCommand;
import java.util.stream.Stream;

/** The scripts that {@link SimulatedHosts} tells apart. No other test here names a script. */
enum HostScript {
  LOCK("lock/lock"),
  OBSERVE_HOST("observe/observe"),
  OBSERVE_CLUSTER("observe/cluster"),
  CERTIFICATES("certificates/certificates"),
  API_RESPONDS("steps/answers"),
  READ_API("api/read"),
  WRITE_API("api/write"),
  REGISTER("steps/register"),
  DRAIN("nodes/drain/drain"),
  DELETE_NODES("steps/delete-nodes"),
  RESET("nodes/remove/reset"),
  INIT("nodes/join/init"),
  START_STATIC_PODS("hosts/delivery/start-static-pods"),
  OBSERVE_ETCD("etcd/members/look"),
  PREPARE("etcd/prepare"),
  STOP("etcd/restore/stop"),
  SWAP("etcd/restore/swap"),
  START("etcd/restore/start"),
  FINISH("etcd/restore/finish"),
  UNDO("etcd/restore/undo"),
  RECORD_RUN("history/record"),
  OTHER("");

  private final String text;

  HostScript(String name) {
    text = name.isEmpty() ? "" : Scripts.script(name);
  }

  static HostScript of(RemoteCommand command) {
    return Stream.of(values())
        .filter(script -> script.text.equals(command.script()))
        .findFirst()
        .orElse(OTHER);
  }
}
