package dev.mainstay.cluster.nodes.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.Scripts;
import org.junit.jupiter.api.Test;

final class ImagePinsIT extends ScriptSandbox {
  private static final String HOST =
      """
      mkdir -p /var/lib/mainstay/artifacts /etc/kubernetes/manifests
      printf 'a k8s/%s\\n' pause:1 etcd:3.6 kube-apiserver:v1 kube-proxy:v1 > /var/lib/mainstay/imported
      cat > /usr/local/bin/ctr << 'EOF'
      #!/bin/bash
      case $* in
        *'images ls'*) cut -d' ' -f2 /var/lib/mainstay/imported; echo k8s/kube-apiserver:v2 ;;
        *'containers ls'*) echo 'id k8s/kube-proxy:v1 runc' ;;
        *'images label'*) echo "$5 $6" ;;
      esac >> "$([ "$4" = label ] && echo /run/labels || echo /dev/stdout)"
      EOF
      """;

  @Test
  void anImportLeavesTheOldImagesPinned() throws Exception {
    Result result =
        sandbox(
            HOST
                + "touch /var/lib/mainstay/artifacts/b; "
                + script("hosts/delivery/import-images")
                + " b k8s/kube-apiserver:v2 -; cat /run/labels");
    assertThat(result.out())
        .as(result.err())
        .isEqualTo("k8s/kube-apiserver:v2 io.cri-containerd.pinned=pinned\n");
  }

  @Test
  void anUpgradeLeavesTheImagesOfAddonsPinned() throws Exception {
    Result result =
        sandbox(
            HOST
                + Scripts.assemble("# Needs: nodes/upgrade/pins\n")
                + """
                printf 'b %s addon\\n' k8s/app:1 k8s/app:2 k8s/app@sha256:0 > /var/lib/mainstay/imported
                touch /run/labels /etc/kubernetes/manifests/etcd.yaml
                unpin_old_images v2
                cat /run/labels; echo end
                """);
    assertThat(result.out()).as(result.err()).isEqualTo("end\n");
  }

  @Test
  void anUnpinnedImageIsNoLongerListedAsImported() throws Exception {
    Result result =
        sandbox(
            HOST
                + "printf 'b %s addon\\n' k8s/app:1 k8s/app:10 > /var/lib/mainstay/imported; "
                + script("hosts/delivery/unpin-images")
                + " k8s/app:1 k8s/deleted:1; cat /run/labels /var/lib/mainstay/imported");
    assertThat(result.out())
        .as(result.err())
        .isEqualTo("k8s/app:1 io.cri-containerd.pinned=\nb k8s/app:10 addon\n");
  }

  @Test
  void aVerifiedNodeUnpinsOnlyWhatNothingUses() throws Exception {
    Result result =
        sandbox(
            HOST
                + Scripts.assemble("# Needs: nodes/upgrade/pins\n")
                + """
                printf 'b k8s/%s\\n' pause:2 etcd:3.7 kube-apiserver:v2 kube-proxy:v2 >> /var/lib/mainstay/imported
                echo '    image: k8s/etcd:3.6' > /etc/kubernetes/manifests/etcd.yaml
                unpin_old_images v2
                cat /run/labels
                """);
    assertThat(result.out())
        .as(result.err())
        .isEqualTo("k8s/kube-apiserver:v1 io.cri-containerd.pinned=\n");
  }
}
