package dev.mainstay.server.pages;

import dev.mainstay.features.servers.ProviderTypes;
import dev.mainstay.features.servers.providers.ProviderType;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.setup.HostsForm;
import dev.mainstay.server.setup.Setup;
import dev.mainstay.server.setup.SetupStep;
import dev.mainstay.server.setup.Setups;
import dev.mainstay.server.storage.Words;

/** The steps of the guide that creates or adopts a cluster. */
public record SetupPages(Templates templates, Setups setups) {
  public void addTo(Routes routes) {
    routes.page(
        "/add-cluster/provider",
        Access.SERVER_ADMIN,
        templates.showing(
            "setup/provider", _ -> ProviderTypes.ALL.stream().map(ProviderType::name).toList()));
    routes.page(
        "/add-cluster/create",
        Access.SERVER_ADMIN,
        templates.showing("setup/start", _ -> HostsForm.blank(false)));
    routes.page(
        "/add-cluster/adopt",
        Access.SERVER_ADMIN,
        templates.showing("setup/start", _ -> HostsForm.blank(true)));
    routes.page(
        Setup.PATH, Access.SERVER_ADMIN, _ -> templates.part("setup/unfinished", setups.list()));
    for (SetupStep step : SetupStep.values()) {
      routes.page(
          Setup.PATH + "/{setup}/" + Words.of(step), Access.SERVER_ADMIN, call -> show(call, step));
    }
  }

  private Reply show(Call call, SetupStep step) {
    Setup setup = setups.get(call.parameter("setup"));
    String template =
        switch (step) {
          case HOSTS -> "hosts";
          case SSH_KEY -> "sshKey";
          case HOST_KEYS -> "hostKeys";
          case CHECKS -> "checks";
          case ADDONS -> "addons";
        };
    return setup.allows(step)
        ? templates.page("setup/" + template, call, setup)
        : Reply.redirect(setup.path(setup.step()));
  }
}
