dev.mainstay.features.addons.AddonsFeature
