package dev.mainstay.cluster.pipeline;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;

/**
 * The desired and the observed state of a cluster.
 *
 * @param file what the user wrote; in a plan, with the Kubernetes version that this plan reaches
 * @param spec the same with the settings that it implies, such as those of a security profile
 */
public record ClusterState(ClusterSpec file, ClusterSpec spec, ClusterFacts facts) {}
