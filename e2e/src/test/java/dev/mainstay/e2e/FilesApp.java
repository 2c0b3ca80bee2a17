package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A StatefulSet whose pod appends numbers to a file on its volume. It also records each number on
 * its host, and notes there if it starts with an empty directory.
 */
record FilesApp(Cluster cluster, String name) {
  static final String PARENT = "/opt/local-path-provisioner";

  private static final String MANIFEST =
      """
      apply -f - <<'EOF'
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: NAME}
      spec:
        serviceName: NAME
        selector: {matchLabels: {app: NAME}}
        template:
          metadata: {labels: {app: NAME}}
          spec:
            containers:
            - name: app
              image: IMAGE
              command:
              - sh
              - -c
              - |
                trap exit TERM
                [ -e /data/log ] || echo empty >> /host/NAME-starts
                while :; do n=$(cat /proc/sys/kernel/random/uuid); echo $n >> /data/log && echo $n >> /host/NAME-written; sleep 0.2; done
              volumeMounts: [{name: data, mountPath: /data}, {name: host, mountPath: /host}]
            volumes: [{name: host, hostPath: {path: /var/log/files-app, type: DirectoryOrCreate}}]
        volumeClaimTemplates:
        - metadata: {name: data}
          spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
      EOF
      """;

  /** What a copy can get wrong. An unreadable directory made crane copy an empty database (213). */
  private static final String FILES =
      """
      mkdir -p static/unreadable && cd static
      echo secret > unreadable/file; chown -R 999:998 unreadable; chmod 000 unreadable
      head -c 3000000 /dev/urandom > random; ln random hard; ln -s /etc/passwd symbolic; mkfifo pipe
      echo setuid > "a name with spaces"; chmod 4711 "a name with spaces"
      truncate -s 1G holes; echo end >> holes
      perl -e '@text = qw(random user.color blue); syscall(`uname -m` =~ /x86/ ? 188 : 5, @text, 4, 0) == 0 or die $!'
      chown 26:27 ..; chmod 2770 ..
      """;

  /** Starts it, and adds files with all kinds of metadata. */
  FilesApp create() {
    deploy();
    run(FILES);
    cluster.on(node(), "rm /var/log/files-app/" + name + "-starts");
    return this;
  }

  void deploy() {
    cluster.kubectl(MANIFEST.replace("NAME", name).replace("IMAGE", image(cluster)));
    awaitReady();
  }

  static String image(Cluster cluster) {
    return cluster.kubectl(
        "-n local-path-storage get deployment local-path-provisioner -o"
            + " jsonpath='{.spec.template.metadata.annotations.mainstay\\.dev/helper-image}'");
  }

  String claim() {
    return "default/data-" + name + "-0";
  }

  void annotate(String annotations) {
    cluster.kubectl("annotate --overwrite pvc data-" + name + "-0 " + annotations);
  }

  void awaitReady() {
    await()
        .atMost(Duration.ofMinutes(2))
        .ignoreExceptions()
        .until(() ->
            cluster
                    .tryOn(
                        cluster.master,
                        "kubectl --kubeconfig /etc/kubernetes/admin.conf exec "
                            + name
                            + "-0 -- test -e /data/log")
                    .exit()
                == 0);
  }

  String volume(String field) {
    return cluster.kubectl(
        "get pv $(kubectl --kubeconfig /etc/kubernetes/admin.conf get pvc data-%s-0 -o jsonpath='{.spec.volumeName}') -o jsonpath='{%s}'"
            .formatted(name, field));
  }

  /** The short name of its volume's node. */
  String node() {
    return volume(".spec.nodeAffinity..values[0]").replaceFirst("[.].*", "");
  }

  /** Runs a script on the host, in the directory of the volume. */
  String run(String script) {
    return cluster.on(node(), "set -e; cd " + directory() + "\n" + script);
  }

  String directory() {
    return volume(".spec..path");
  }

  /** Covers the contents, times, owners, modes, links, attributes and holes of the added files. */
  String fingerprint() {
    return run(
        """
        stat -c '%u %g %a' .
        [ $(du -k static/holes | cut -f1) -lt 1000 ]
        tar --xattrs --xattrs-include='*' --numeric-owner --sort=name --exclude holes \
          --pax-option delete=atime,delete=ctime,exthdr.name=%d/x/%f -c static | sha256sum
        stat -c %s static/holes
        """);
  }

  /** Its directories on {@code nodes}, also those that are set aside, each as {@code NODE:NAME}. */
  List<String> copies(List<String> nodes) {
    return nodes.stream()
        .flatMap(node ->
            cluster
                .on(
                    node,
                    "find %s/{,.kept,.deleted} -maxdepth 1 -type d -name '*_data-%s-0*' -printf '%%f\\n' 2> /dev/null || true"
                        .formatted(PARENT, name))
                .lines()
                .map(directory -> node + ":" + directory))
        .toList();
  }

  /** Checks that one copy exists, that it has every write, and that no pod has started empty. */
  void isCompleteOn(String node, List<String> nodes) {
    awaitReady();
    assertThat(copies(nodes)).singleElement().asString().startsWith(node + ":");
    assertThat(node()).isEqualTo(node);
    assertThat(volume(".spec.persistentVolumeReclaimPolicy")).isEqualTo("Delete");
    Set<String> written = new HashSet<>();
    for (String host : nodes) {
      assertThat(
              cluster.on(host, "cat /var/log/files-app/" + name + "-starts 2> /dev/null || true"))
          .isEmpty();
      written.addAll(
          cluster
              .on(host, "cat /var/log/files-app/" + name + "-written 2> /dev/null || true")
              .lines()
              .toList());
    }
    assertThat(written).isNotEmpty();
    written.removeAll(Set.copyOf(run("cat log").lines().toList()));
    assertThat(written).as("lost writes").isEmpty();
  }
}
