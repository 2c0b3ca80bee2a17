package dev.mainstay.features.volumes.rebuild;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.rebuild.ClaimData.Fate;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * The admission policy that exists while claims wait for their data. Unlike any other change, no
 * webhook can refuse it.
 *
 * <ul>
 *   <li>A claim that is newer than the etcd backup cannot be created, because it would be empty.
 *   <li>No claim becomes Lost, because an operator would give up its data. The add-on has that rule
 *       too, but not in a backup of release 0.3.0.
 * </ul>
 */
record HoldPolicy(VolumeContext context) {
  private static final String NAME = "mainstay-rebuild";
  private static final String API = "/apis/admissionregistration.k8s.io/v1/";
  private static final String POLICY = API + "validatingadmissionpolicies/" + NAME;
  private static final String BINDING = API + "validatingadmissionpolicybindings/" + NAME;

  /** A claim that the policy always rejects, which shows that the policy is in effect. */
  private static final ClaimName PROBE = new ClaimName("kube-system", NAME);

  /** Covers the claims of {@code rebuild} that wait, and is deleted if there are none. */
  void update(RebuildRecord rebuild) throws InterruptedException {
    List<ClaimName> claims =
        rebuild.claims(Fate.RESTORE, Fate.WAIT).stream().map(ClaimData::name).toList();
    if (claims.isEmpty()) {
      delete();
      return;
    }
    // The name of a claim needs no escaping.
    String names =
        Stream.concat(Stream.of(PROBE), claims.stream())
            .map(claim -> "'" + claim + "'")
            .collect(Collectors.joining(", "));
    String policy =
        """
        {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicy", "metadata": {"name": "%s"},
         "spec": {"matchConstraints": {"resourceRules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE", "UPDATE"],
           "resources": ["persistentvolumeclaims", "persistentvolumeclaims/status"]}]},
          "matchConditions": [{"name": "waits", "expression": "object.metadata.namespace + '/' + object.metadata.name in [%s]"}],
          "validations": [{"expression": "oldObject != null && (object.status.?phase.orValue('') != 'Lost' || oldObject.status.?phase.orValue('') == 'Lost')",
           "message": "This claim waits for its data from a backup. Run mainstay rebuild to finish that."}]}}
        """
            .formatted(NAME, names);
    String binding =
        """
        {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicyBinding", "metadata": {"name": "%1$s"},
         "spec": {"policyName": "%1$s", "validationActions": ["Deny"]}}
        """
            .formatted(NAME);
    context.change(List.of(apply(POLICY, policy), apply(BINDING, binding)));
  }

  void delete() throws InterruptedException {
    context.change(List.of(ApiRequest.delete(BINDING), ApiRequest.delete(POLICY)), 404);
  }

  /** The API server needs a second to load a policy. Until then, it accepts the probe. */
  void awaitEffect() throws InterruptedException {
    String claim =
        """
        {"metadata": {"name": "%s"}, "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1"}}}}
        """
            .formatted(PROBE.name());
    ApiRequest probe =
        ApiRequest.send(
                "POST", ApiKind.CLAIM.path(PROBE.namespace()), JsonMapper.shared().readTree(claim))
            .with("dryRun", "All");
    var _ =
        context
            .remote()
            .waitUpTo(Duration.ofSeconds(30))
            .untilTrue(() -> !context.write(List.of(probe)).getFirst().isSuccess())
            .orThrow(_ ->
                Queries.failed(
                    "the admission policy " + NAME, "the API server does not enforce it"));
  }

  private static ApiRequest apply(String path, String json) {
    return ApiRequest.patch(path, "apply-patch+yaml", JsonMapper.shared().readTree(json))
        .with("fieldManager", "mainstay")
        .with("force", "true");
  }
}
