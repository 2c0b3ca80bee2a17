dev.mainstay.features.volumes.backup.VolumeBackupsFeature
dev.mainstay.features.volumes.data.NodeDataFeature
dev.mainstay.features.volumes.disks.VolumeCleanupFeature
dev.mainstay.features.volumes.rebuild.RebuildFeature
dev.mainstay.features.volumes.removal.VolumesFeature
