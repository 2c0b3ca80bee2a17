dev.mainstay.features.autopilot.AutopilotFeature
dev.mainstay.features.autopilot.scaling.ScalingFeature
dev.mainstay.features.autopilot.instance.InstanceFeature
