package dev.mainstay.cluster.api;

/**
 * Identifies a Kubernetes object in any API version.
 *
 * @param group empty for the core group
 * @param namespace a manifest does not say whether its kind is namespaced, so an object without a
 *     namespace has the default namespace of its manifests, until {@code ApiKinds.scoped} removes
 *     it
 */
public record ObjectId(String group, String kind, String namespace, String name) {
  public boolean isNamespace() {
    return is("", "Namespace");
  }

  public boolean isCrd() {
    return is("apiextensions.k8s.io", "CustomResourceDefinition");
  }

  /** Whether it has to exist before the objects that use it. */
  public boolean isPrerequisite() {
    return isCrd() || isNamespace();
  }

  public boolean is(String otherGroup, String otherKind) {
    return group.equals(otherGroup) && kind.equals(otherKind);
  }

  public ObjectId in(String other) {
    return new ObjectId(group, kind, other, name);
  }

  /** As in {@code Deployment web}, with the namespace unless it is {@code usual}. */
  public String shown(String usual) {
    return kind
        + " "
        + (namespace.isEmpty() || namespace.equals(usual) ? "" : namespace + "/")
        + name;
  }
}
