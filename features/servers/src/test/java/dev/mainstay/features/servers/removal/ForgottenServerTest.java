package dev.mainstay.features.servers.removal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.features.volumes.simulation.World;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ForgottenServerTest {
  private final World world = new World();

  @Test
  void aServerThatARestoreOfEtcdHasForgottenIsInspected() throws InterruptedException {
    var backup = world.api.backUp();
    world.createClaim("two", "w3", false);
    world.api.restore(backup);
    Server server =
        new Server(
            "3",
            "w3",
            Map.of("mainstay-node", "w3", "mainstay-host-key", "1"),
            "",
            "",
            "192.0.2.13",
            "",
            "running",
            "");
    Provider withoutDisks =
        (Provider)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Provider.class},
                (_, _, _) -> List.of());

    assertThat(
            new ServerData(
                    withoutDisks,
                    World.WITHOUT_W3,
                    new RemoteScripts(world.hosts),
                    World.SPEC.masters())
                .on(List.of(server), _ -> Set.of())
                .get("3"))
        .singleElement()
        .matches(loss -> loss.needsConsent() && loss.name().equals("shop/two"));
  }
}
