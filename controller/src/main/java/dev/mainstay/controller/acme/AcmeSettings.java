package dev.mainstay.controller.acme;

import java.util.List;

/**
 * What the chart of the ingress asks for.
 *
 * @param ca the certificates to trust for the server, in PEM; may be empty
 */
record AcmeSettings(String email, String server, String ca, List<String> domains) {
  /** Changes with everything that may be the cause of a failed order. */
  String account() {
    return server + " " + email + " " + ca.hashCode();
  }
}
