package dev.mainstay.controller.http;

/** Gives the controller its credentials and its role. */
public interface Access {
  /** In PEM: a new PKCS #8 key, its client certificate, and then the CAs of the cluster. */
  String issueCredentials();

  /** Creates or corrects the controller's role, and creates the ConfigMap that limits fencing. */
  default void installRole() {}
}
