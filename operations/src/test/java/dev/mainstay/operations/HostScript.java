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
  API_RESPONDS("plan/answers"),
  REGISTER("plan/register"),
  DRAIN("plan/drain"),
  DELETE_NODES("plan/delete-nodes"),
  RESET("nodes/reset"),
  INIT("nodes/init"),
  START_STATIC_PODS("provision/start-static-pods"),
  OBSERVE_ETCD("etcd/look"),
  PREPARE("etcd/prepare"),
  STOP("etcd/stop"),
  SWAP("etcd/swap"),
  START("etcd/start"),
  FINISH("etcd/finish"),
  UNDO("etcd/undo"),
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
