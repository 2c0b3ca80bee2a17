package dev.mainstay.features.addons.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.features.addons.objects.FieldChange;
import dev.mainstay.features.addons.objects.ObjectChange;
import dev.mainstay.model.Failure;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.IntNode;

final class OwnedClaimsTest {
  private static final ObjectId DATABASE = new ObjectId("example.test", "Database", "shop", "db");
  private static final ObjectId SET = new ObjectId("apps", "StatefulSet", "shop", "db");
  private static final String SET_PATH = "GET /apis/apps/v1/namespaces/shop/statefulsets/db";

  private final FakeHosts hosts = new FakeHosts();

  OwnedClaimsTest() {
    hosts
        .api
        .answer("GET /.*", 404, "{}")
        .answer("GET /api", 200, "{\"items\": [%s]}".formatted(group("", "Namespace", "Cluster")))
        .answer(
            "GET /apis",
            200,
            "{\"items\": [%s, %s, %s]}"
                .formatted(
                    group("apps", "StatefulSet", "Namespaced"),
                    group("example.test", "Database", "Namespaced"),
                    group("tenants.test", "Tenant", "Cluster")));
  }

  static String group(String name, String kind, String scope) {
    return """
    {"metadata": {"name": "%s"}, "versions": [{"version": "v1", "resources":
     [{"resource": "%ss", "responseKind": {"kind": "%s"}, "scope": "%s"}]}]}
    """
        .formatted(name, kind.toLowerCase(Locale.ROOT), kind, scope);
  }

  private static String owner(String apiVersion, String kind) {
    return "{\"apiVersion\": \"%s\", \"kind\": \"%s\", \"name\": \"db\", \"controller\": true}"
        .formatted(apiVersion, kind);
  }

  private void claims(String policy, String owner, String... names) {
    hosts.api.list(
        "/api/v1/persistentvolumeclaims",
        Stream.of(names)
            .map(name ->
                """
                {"metadata": {"namespace": "shop", "name": "%s", "ownerReferences": [%s]}}
                """
                    .formatted(name, owner))
            .toArray(String[]::new));
    hosts.api.list(
        "/api/v1/persistentvolumes",
        Stream.of(names)
            .map(name ->
                """
                {"spec": {"persistentVolumeReclaimPolicy": "%s", "claimRef": {"namespace": "shop", "name": "%s"}}}
                """
                    .formatted(policy, name))
            .toArray(String[]::new));
  }

  private void statefulSet(String owner, String whenScaled) {
    hosts.api.answer(
        SET_PATH,
        200,
        """
        {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"namespace": "shop", "name": "db", "ownerReferences": [%s]},
         "spec": {"replicas": 3, "persistentVolumeClaimRetentionPolicy": {"whenScaled": "%s"}, "volumeClaimTemplates": [{"metadata": {"name": "data"}}]}}
        """
            .formatted(owner, whenScaled));
  }

  private List<Loss> lostWith(ObjectChange change) throws InterruptedException {
    return new OwnedClaims(new RemoteScripts(hosts), Fixture.spec(1, 0).masters().getFirst())
        .lostWith(List.of(change));
  }

  private List<Loss> deleting(ObjectId id) throws InterruptedException {
    return lostWith(new ObjectChange(ObjectChange.Effect.DELETE, id, ""));
  }

  @Test
  void aClaimIsLostWithItsOwnerAndWithNoOtherObject() throws InterruptedException {
    claims("Delete", owner("example.test/v1", "Database"), "db-1");

    assertThat(deleting(DATABASE))
        .containsExactly(
            Loss.of("shop/db-1", "the claim shop/db-1, which is deleted with Database shop/db"));
    assertThat(deleting(DATABASE.in("other"))).isEmpty();
    assertThat(lostWith(new ObjectChange(ObjectChange.Effect.KEEP, DATABASE, ""))).isEmpty();
  }

  @Test
  void followsTheOwnersOfOwners() throws InterruptedException {
    claims("Delete", owner("apps/v1", "StatefulSet"), "data-db-0");
    statefulSet(owner("example.test/v1", "Database"), "Retain");

    assertThat(deleting(DATABASE)).map(Loss::name).containsExactly("shop/data-db-0");
  }

  @Test
  void followsTheOwnerOfTheNamespace() throws InterruptedException {
    claims("Delete", "", "data");
    hosts.api.answer(
        "GET /api/v1/namespaces/shop",
        200,
        """
        {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "shop", "ownerReferences": [%s]}}
        """
            .formatted(owner("tenants.test/v1", "Tenant")));

    assertThat(deleting(new ObjectId("tenants.test", "Tenant", "", "db")))
        .map(Loss::name)
        .containsExactly("shop/data");
  }

  @Test
  void aRetainedVolumeIsNotLost() throws InterruptedException {
    claims("Retain", owner("example.test/v1", "Database"), "db-1");

    assertThat(deleting(DATABASE)).isEmpty();
  }

  @Test
  void anOwnerThatCannotBeReadIsUnknown() {
    claims("Delete", owner("apps/v1", "StatefulSet"), "data-db-0");
    hosts.api.answer(SET_PATH, 500, "{}");

    assertThatThrownBy(() -> deleting(DATABASE)).isInstanceOf(Failure.Failed.class);
  }

  @Test
  void fewerReplicasLoseTheirClaimsOnlyIfThePolicySaysSo() throws InterruptedException {
    claims("Delete", "", "data-db-0", "data-db-1", "data-db-2", "data-db2-2");
    ObjectChange fewer =
        new ObjectChange(
            ObjectChange.Effect.CHANGE,
            SET,
            "",
            List.of(new FieldChange("spec.replicas", IntNode.valueOf(3), IntNode.valueOf(1))),
            true);

    statefulSet("", "Retain");
    assertThat(lostWith(fewer)).isEmpty();
    statefulSet("", "Delete");
    assertThat(lostWith(fewer)).map(Loss::name).containsExactly("shop/data-db-1", "shop/data-db-2");
  }
}
