package dev.mainstay.e2e.providers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.features.servers.ProviderTypes;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.Failure;
import dev.mainstay.model.MachineSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What Proxmox does to a first cluster, after the commands in the manual. */
@Timeout(60)
final class ProxmoxFirstApplyIT {
  private static final String POOL = ", pool: mainstay";

  private final SimulatedHosts hosts = new SimulatedHosts();
  private final ProxmoxStandIn account;
  @TempDir Path directory;

  ProxmoxFirstApplyIT() throws IOException {
    account = new ProxmoxStandIn(hosts);
    account.access.granted.clear();
    account.access.granted.putAll(ProxmoxManual.grants());
    account.storages.putAll(ProxmoxManual.storages());
  }

  @AfterEach
  void close() {
    account.close();
  }

  private ControlMachine user(String settings, String nodes) throws IOException {
    return new ControlMachine(directory, hosts)
        .with(
            account.key(directory).replace("}", settings + "}"),
            "type: %s, locations: [a, b], image: '%s'".formatted(account.type(), account.image()),
            nodes);
  }

  private Provider provider(String settings) throws IOException {
    return ProviderTypes.of(user(settings, "masters: 1").cluster().spec());
  }

  private MachineSpec machine(String image) {
    return new MachineSpec(List.of(account.type()), List.of("a", "b"), image);
  }

  @Test
  void aTokenThatIsLimitedToAPoolCreatesAndDestroysACluster() throws Exception {
    ControlMachine user = user(POOL + ", vlan: 20, region: lab", "masters: 1");
    user.servers().provider().verify(machine(account.image()));
    assertThat(user.create()).isEmpty();
    StandIn.Vm vm = account.vm("m1");
    assertThat(account.access.pools).containsEntry(vm.id, "mainstay");
    assertThat(account.option("m1", "net0")).endsWith(",bridge=vmbr0,tag=20");
    assertThat(account.option("m1", "description")).isEmpty();
    assertThat(user.servers().provider().servers("demo"))
        .extracting(Server::providerId)
        .containsExactly("proxmox://lab/" + vm.id);
    assertThat(user.destroy()).isEmpty();
    assertThat(account.contents()).isEmpty();
  }

  @Test
  void aVmInAPoolIsFoundBeforeItHasItsTags() throws Exception {
    ControlMachine user = user(POOL, "masters: 1");
    account.refusesRequest =
        () -> Optional.of(StandIn.Refusal.UNAUTHORIZED).filter(_ -> !account.vms.isEmpty());
    assertThat(user.create()).contains("invalid token");
    assertThat(account.vm("m1").labels).isEmpty();
    account.refusesRequest = Optional::empty;
    assertThat(user.warnings()).containsExactly("server-stray m1");
    assertThat(user.create()).isEmpty();
    assertThat(account.contents()).containsExactly("m1");
  }

  @Test
  void refusesAnInvalidVlan() {
    assertThatThrownBy(() -> provider(", vlan: 4095"))
        .hasMessageContaining("provider.proxmox.vlan: must be a number from 1 to 4094");
  }

  @Test
  void findsEachPrivilegeOfTheManualThatIsMissing() throws Exception {
    Provider provider = provider(POOL);
    ProxmoxManual.grants()
        .forEach((path, privileges) -> {
          for (String privilege : privileges) {
            Set<String> others = new HashSet<>(privileges);
            others.remove(privilege);
            account.access.granted.put(path, others);
            assertThatThrownBy(() -> provider.verify(machine(account.image())))
                .hasMessageContaining(
                    privilege.equals("SDN.Use")
                        ? "vmbr0 on which the token has SDN.Use"
                        : privilege + " on " + path);
          }
          account.access.granted.put(path, privileges);
        });
  }

  @Test
  void aTokenThatSeesNoVmsIsNotAnEmptyAccount() {
    assertThatThrownBy(() -> provider("").servers("demo"))
        .hasMessageContaining("missing VM.Audit on /vms, and no `pool` is set");
  }

  @Test
  void findsWhatTheHostsAreMissing() throws Exception {
    Provider provider = provider(POOL);
    account.missing.addAll(List.of("a/image", "b/local-lvm", "b/vmbr0", "c/local"));
    assertThatThrownBy(() -> provider.verify(machine(account.image())))
        .isInstanceOfSatisfying(
            Failure.class,
            failure ->
                assertThat(failure.text())
                    .contains(
                        "the host a does not have the image " + account.image(),
                        "the host b has no active storage local-lvm",
                        "the host b has no bridge vmbr0",
                        "prepare-proxmox.md",
                        "[provider-refused]")
                    .doesNotContain("host c"));
    account.storages.put("local", "iso,vztmpl,backup");
    assertThatThrownBy(() -> provider.verify(machine(account.image())))
        .hasMessageContaining("the storage local does not allow the content type import");
    assertThatThrownBy(() -> provider.verify(machine("local:iso/debian.img")))
        .hasMessageContaining("is not a volume of the form STORAGE:import/FILE");
    assertThat(account.requests).allMatch(request -> request.method().equals("GET"));
  }

  @Test
  void changesOneDiskAtATime() throws Exception {
    account.isStorageSlow = true;
    assertThat(user(POOL, "masters: 1\nworkers: 3").create()).isEmpty();
    assertThat(account.mostDiskTasks).isOne();
  }

  @Test
  void repeatsATaskThatTimesOutOnALock() throws Exception {
    ControlMachine user = user(POOL, "masters: 1");
    account.timesOut = _ -> true;
    assertThat(user.create())
        .contains("its storage is busy", "[provider-refused]")
        .doesNotContain("credentials");
    account.timesOut = task -> task % 2 == 0;
    assertThat(user.create()).isEmpty();
    assertThat(user.destroy()).isEmpty();
    assertThat(account.contents()).isEmpty();
  }

  @Test
  void aHostWithoutTheStorageBlocksNothing() throws Exception {
    ControlMachine user = user(POOL, "masters: 1");
    account.missing.add("c/local");
    account.failsTasks = true;
    assertThat(user.create()).contains("task failed");
    account.failsTasks = false;
    assertThat(provider(POOL).resources("demo")).hasSize(1);
    assertThat(user.destroy()).isEmpty();
    assertThat(account.contents()).isEmpty();
  }

  @Test
  void theSeedIsEjectedAndDeletedAfterCloudInitIsDisabled() throws Exception {
    account.refusesRequest =
        () ->
            Optional.of(StandIn.Refusal.UNAUTHORIZED)
                .filter(_ ->
                    account.requests.getLast().body().startsWith("scsi1=none")
                        && hosts.withoutCloudInit.isEmpty());
    assertThat(user(POOL, "masters: 1").create()).isEmpty();
    assertThat(account.option("m1", "scsi1")).isEqualTo("none,media=cdrom");
    assertThat(account.contents()).containsExactly("m1");
  }

  @Test
  void namesTheAddedDisksThatADeletionDestroys() throws Exception {
    assertThat(user(POOL, "masters: 1").create()).isEmpty();
    Provider provider = provider(POOL);
    Server server = provider.servers("demo").getFirst();
    assertThat(provider.addedDisks(server)).isEmpty();

    String own = "local-lvm:vm-" + server.id() + "-disk-";
    ProxmoxStandIn.config(account.vm("m1"))
        .put("scsi2", own + "1,size=8G")
        .put("unused0", own + "2")
        .put("sata0", own + "3")
        .put("ide2", "local:iso/rescue.iso,media=cdrom")
        .put("scsi3", "/dev/disk/by-id/ata-1")
        .put("scsi4", "local-lvm:vm-9999-pvc-1");
    account.pending.put(server.id(), Map.of("sata0", "", "virtio0", own + "4"));
    assertThat(provider.addedDisks(server))
        .containsExactly(
            "the added disk sata0 (" + own + "3)",
            "the added disk scsi2 (" + own + "1)",
            "the added disk unused0 (" + own + "2)",
            "the added disk virtio0 (" + own + "4)");

    account.access.granted.clear();
    assertThatThrownBy(() -> provider.addedDisks(server)).hasMessageContaining("HTTP status 403");
  }
}
