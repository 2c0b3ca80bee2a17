/**
 * Checks of the cluster as a whole: etcd, the Nodes and the components in the API. They are pure
 * functions that plans, steps and the status share, and they know no feature.
 */
@NullMarked
package dev.mainstay.cluster.health;

import org.jspecify.annotations.NullMarked;
