dev.mainstay.features.servers.ServersFeature
dev.mainstay.features.servers.logins.KeysFeature
dev.mainstay.features.servers.removal.ServerRemovalFeature
