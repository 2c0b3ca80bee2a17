package dev.mainstay.server;

import dev.mainstay.server.accounts.Oidc;
import dev.mainstay.server.clusters.Allowances;
import dev.mainstay.server.http.Exposure;
import dev.mainstay.server.work.Log;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;

/**
 * How to run a server.
 *
 * @param backups the directory for etcd backups; empty for one in the data directory
 */
public record ServerSettings(
    ServerStorage storage,
    Exposure exposure,
    Optional<Oidc.Settings> oidc,
    Optional<Path> backups,
    Allowances allowances,
    Clock clock,
    Log log) {}
