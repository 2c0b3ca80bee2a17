dev.mainstay.features.adoption.AdoptionFeature
