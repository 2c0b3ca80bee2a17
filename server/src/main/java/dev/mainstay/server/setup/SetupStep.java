package dev.mainstay.server.setup;

/** The steps of the guide, in order. The plan that follows them is an ordinary run. */
public enum SetupStep {
  HOSTS("Hosts"),
  SSH_KEY("SSH key"),
  HOST_KEYS("Host keys"),
  CHECKS("Checks"),
  ADDONS("Add-ons");

  private final String title;

  SetupStep(String title) {
    this.title = title;
  }

  public String title() {
    return title;
  }
}
