package dev.mainstay.controller;

import dev.mainstay.controller.absence.RollCall;
import dev.mainstay.controller.api.Kubernetes;
import dev.mainstay.controller.fencing.FenceNode;
import dev.mainstay.controller.host.Host;
import dev.mainstay.controller.host.Jobs;
import dev.mainstay.controller.host.Settings;
import dev.mainstay.controller.report.Failures;
import dev.mainstay.controller.verdict.Sight;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * What the reviews of all nodes share.
 *
 * @param sight the latest observation
 * @param verdicts counts the deciding votes of this master
 */
record Context(
    Kubernetes api,
    Host host,
    Jobs jobs,
    Settings settings,
    Failures failures,
    FenceNode fence,
    RollCall rollCall,
    Supplier<Sight> sight,
    AtomicLong verdicts) {}
