dev.mainstay.features.ingress.IngressFeature
