package dev.mainstay.e2e.providers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.Command;
import dev.mainstay.features.servers.OwnServers;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.storage.WholeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Our stand-ins share our misreadings. These tests use programs that others have written. */
final class OtherImplementationsE2E {
  private static final Path BIN =
      BundleCache.ofUser(System.getenv()).directory().resolveSibling("provider-tools/bin");

  private final SimulatedHosts hosts = new SimulatedHosts();
  private final List<Process> processes = new ArrayList<>();
  @TempDir Path directory;

  @AfterEach
  void stop() {
    processes.forEach(Process::destroyForcibly);
  }

  /** Starts a Python program without the user's environment, and returns its first line. */
  private String python(String program, String... arguments) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
                Stream.concat(Stream.of(BIN + "/python", "-uc", program), Stream.of(arguments))
                    .toList())
            .directory(directory.toFile())
            .redirectError(directory.resolve("errors").toFile());
    builder.environment().clear();
    builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
    processes.add(builder.start());
    String line = processes.getLast().inputReader(UTF_8).readLine();
    assertThat(line).as(Files.readString(directory.resolve("errors"))).isNotNull();
    return line;
  }

  @Test
  void hetznersClientSendsOurRequestsAndReadsOurStandIn() throws Exception {
    try (HetznerStandIn ours = new HetznerStandIn(hosts);
        HetznerStandIn theirs = new HetznerStandIn(hosts)) {
      ControlMachine user =
          new ControlMachine(directory, hosts)
              .with(
                  ours.key(directory), "type: small, locations: a, image: debian-12", "masters: 1");
      assertThat(user.create()).isEmpty();
      String read =
          python(
              """
              import json, sys
              from hcloud import Client
              from hcloud.firewalls import FirewallRule
              from hcloud.images import Image
              from hcloud.networks import NetworkSubnet
              ours, theirs = (Client(sys.argv[1], api_endpoint=url, api_endpoint_hetzner=url, poll_interval=0.01) for url in sys.argv[2:4])
              order = json.loads(sys.argv[4])
              [n], [f], [k], [p], [s] = (kind.get_all(label_selector="mainstay-cluster=demo")
                                        for kind in (ours.networks, ours.firewalls, ours.ssh_keys, ours.placement_groups, ours.servers))
              network = theirs.networks.create(n.name, n.ip_range, [NetworkSubnet(n.ip_range, "cloud", ours.locations.get_all()[2].network_zone)], labels=n.labels)
              firewall = theirs.firewalls.create(f.name, [FirewallRule(r.direction, r.protocol, r.source_ips, r.port, description=r.description) for r in f.rules], f.labels).firewall
              key = theirs.ssh_keys.create(k.name, k.public_key, k.labels)
              group = theirs.placement_groups.create(p.name, p.type, p.labels).placement_group
              new = theirs.servers.create(s.name, s.server_type, Image(name="debian-12"), ssh_keys=[key], firewalls=[firewall], networks=[network],
                                          placement_group=group, location=s.location, labels=order["labels"], user_data=order["user_data"])
              new.server.update(labels=s.labels)
              for action in (new.action, *new.next_actions, *firewall.set_rules(f.rules), new.server.power_off(), new.server.delete()):
                  action.wait_until_finished()
              print(s.status, s.private_net[0].ip, s.public_net.ipv4.ip, [t.name for t in ours.server_types.get_all() if t.locations[0].available])
              """,
              StandIn.TOKEN,
              ours.url(),
              theirs.url(),
              ours.vm("m1").request.toString());
      assertThat(read).isEqualTo("running 10.0.0.2 10.0.0.2 ['small', 'large']");
      assertThat(creations(ours)).hasSize(5).isEqualTo(creations(theirs));
      assertThat(theirs.names()).isEmpty();
    }
  }

  @Test
  void theOfficialClientOrdersAndReadsTheSameLoadBalancer() throws Exception {
    try (HetznerStandIn ours = new HetznerStandIn(hosts);
        HetznerStandIn theirs = new HetznerStandIn(hosts)) {
      ControlMachine user =
          new ControlMachine(directory, hosts)
              .with(
                  ours.key(directory),
                  "type: small, locations: a, image: debian-12",
                  "masters: 1\naddons: {ingress: {expose: provider}}");
      assertThat(user.create()).isEmpty();
      user.addTarget("m1");
      theirs.vms.putAll(ours.vms);
      String read =
          python(
              """
              import sys
              from hcloud import Client
              from hcloud.load_balancers import LoadBalancerHealtCheckHttp as Http, LoadBalancerHealthCheck as Check, LoadBalancerService as Service, LoadBalancerTarget as Target
              ours, theirs = (Client(sys.argv[1], api_endpoint=url, api_endpoint_hetzner=url, poll_interval=0.01) for url in sys.argv[2:4])
              [b] = ours.load_balancers.get_all(label_selector="mainstay-cluster=demo")
              services = [Service(s.protocol, s.listen_port, s.destination_port, s.proxyprotocol,
                                  Check(c.protocol, c.port, c.interval, c.timeout, c.retries, Http(domain=c.http.domain, path=c.http.path, status_codes=c.http.status_codes)))
                          for s in b.services for c in [s.health_check]]
              new = theirs.load_balancers.create(b.name, b.load_balancer_type, services=services, labels=b.labels, location=b.location, network=b.private_net[0].network)
              [t] = b.targets
              for action in (new.action, new.load_balancer.add_target(Target(t.type, t.server, use_private_ip=t.use_private_ip))):
                  action.wait_until_finished()
              print(b.public_net.ipv4.ip, b.private_net[0].ip, t.health_status[0].status, [t.max_targets for t in ours.load_balancer_types.get_all()])
              """,
              StandIn.TOKEN,
              ours.url(),
              theirs.url());
      assertThat(read).isEqualTo("10.0.0.250 10.0.0.250 unknown [75, 3, 25]");
      assertThat(balancerChanges(ours)).hasSize(2).isEqualTo(balancerChanges(theirs));
    }
  }

  private static List<JsonNode> balancerChanges(StandIn account) {
    return account.requests.stream()
        .filter(request ->
            request.method().equals("POST") && request.path().startsWith("/load_balancers"))
        .map(request -> StandIn.JSON.readTree(request.body()))
        .toList();
  }

  private static Map<String, JsonNode> creations(StandIn account) {
    return account.requests.stream()
        .filter(request -> request.method().equals("POST") && request.path().matches("/\\w+"))
        .collect(
            Collectors.toMap(
                StandIn.Request::path, request -> StandIn.JSON.readTree(request.body())));
  }

  @Test
  void libarchiveReadsOurSeed() throws Exception {
    try (ProxmoxStandIn account = new ProxmoxStandIn(hosts)) {
      assertThat(
              new ControlMachine(directory, hosts)
                  .with(
                      account.key(directory),
                      "type: 2cpu-4gb-40gb, locations: a, image: " + account.image(),
                      "masters: 1")
                  .create())
          .isEmpty();
      Files.write(directory.resolve("seed.iso"), account.seed("m1"));
      assertThat(
              new Command(
                      List.of(
                          "sh",
                          "-ec",
                          "blkid -po value -s LABEL -s TYPE seed.iso; bsdtar xf seed.iso"),
                      directory,
                      System.getenv())
                  .lines(""))
          .containsExactly("CIDATA", "iso9660");
      assertThat(directory.resolve("USER-DATA")).hasContent(account.vm("m1").userData);
      assertThat(directory.resolve("META-DATA")).content().startsWith("instance-id: ");
      assertThat(directory.resolve("NETWORK-CONFIG"))
          .content()
          .contains(account.vm("m1").address + "/24");
    }
  }

  /** fakepve checks each request against the permissions in the schema of Proxmox's API. */
  @Test
  void proxmoxWorksWithFakepveAndThePrivilegesOfTheManual() throws Exception {
    String token = "mainstay@pve!cli=sesame";
    String port =
        python(
            """
            import asyncio, json, socket, sys
            from fakepve import FakePve
            from fakepve.certs import make_cert
            async def serve():
                with socket.create_server(("127.0.0.1", 0)) as free:
                    pve = FakePve(host="127.0.0.1", port=free.getsockname()[1])
                pve.time_scale = 0.01
                pve.apitokens.update([sys.argv[1].split("=")])
                pve.pools["mainstay"] = set()
                pve.add_vm(100, "m1.demo.internal", status="running", pool="mainstay")
                for path, privileges in json.loads(sys.argv[2]).items():
                    pve.grant("mainstay@pve", path, *privileges)
                pve.storages["local"]["content"] = sys.argv[3]
                pve.store_file("local", "debian-12.qcow2", 1000, "import")
                await pve.start(*make_cert(".")[:2])
                print(pve.port)
                await asyncio.sleep(600)
            asyncio.run(serve())
            """,
            token,
            StandIn.JSON.writeValueAsString(ProxmoxManual.grants()),
            requireNonNull(ProxmoxManual.storages().get("local")));
    String key =
        "proxmox: {url: 'https://127.0.0.1:%s', token: '%s', network: 10.0.0.0/24, addresses: 10.0.0.2-10.0.0.9, pool: mainstay, vlan: 20"
            .formatted(port, token);
    String machine = "type: 2cpu-4gb-40gb, locations: pve1, image: 'local:import/debian-12.qcow2'";
    ControlMachine user = new ControlMachine(directory, hosts);
    assertThat(user.with(key + "}", machine, "masters: 3").create()).contains("certification path");
    livesAndIsDestroyed(user.with(key + ", ca: {file: fakepve.crt}}", machine, "masters: 3"));
    assertThat(user.servers().provider().get("100"))
        .hasValueSatisfying(foreign -> assertThat(foreign.state()).isEqualTo("running"));
  }

  @Test
  void theAwsExampleWorksWithMoto() throws Exception {
    String[] portAndImage =
        python(
                """
                import time
                from moto.ec2.models.amis import AMIS
                from moto.server import ThreadedMotoServer
                server = ThreadedMotoServer("127.0.0.1", 0, verbose=False)
                server.start()
                print(server.get_host_and_port()[1], AMIS[0]["ami_id"])
                time.sleep(600)
                """)
            .split(" ", -1);
    WholeFile.write(
        directory.resolve("provider"),
        """
        #!/bin/sh
        exec env -i PATH='%s:/usr/bin:/bin' HOME='%s' AWS_ENDPOINT_URL=http://127.0.0.1:%s AWS_EC2_METADATA_DISABLED=true \\
          AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test AWS_DEFAULT_REGION=eu-central-1 '%s'
        """
            .formatted(
                BIN,
                directory,
                portAndImage[0],
                Path.of("../examples/providers/aws.sh").toAbsolutePath()),
        "rwx------");
    ControlMachine user = new ControlMachine(directory, hosts);
    String machine = "type: t3.medium, locations: eu-central-1a, image: ";
    assertThat(user.with("command: ./provider", machine + "ami-12345678", "masters: 1").create())
        .contains("the region has no image ami-12345678");
    livesAndIsDestroyed(user.with("command: ./provider", machine + portAndImage[1], "masters: 1"));
  }

  private void livesAndIsDestroyed(ControlMachine user) throws Exception {
    hosts.acceptsAnyLogin = true;
    assertThat(user.create()).isEmpty();
    assertThat(user.creation().plan().plan().isEmpty()).isTrue();
    OwnServers servers = user.servers();
    assertThat(servers.file().nodes())
        .hasSameSizeAs(user.cluster().spec().nodes())
        .allMatch(NodeSpec::hasMachine);
    assertThat(servers.resources().isEmpty()).isEqualTo(servers.provider().usesSeed());
    assertThat(servers.provider().addedDisks(servers.provider().servers("demo").getFirst()))
        .isEmpty();
    assertThat(servers.powerOff(servers.file().nodes().getFirst())).isTrue();
    assertThat(user.destroy()).isEmpty();
    assertThat(servers.provider().servers("demo")).isEmpty();
    assertThat(servers.resources()).isEmpty();
  }
}
