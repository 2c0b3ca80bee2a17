/**
 * The state of Nodes with a cloud provider, for the features that must respect it. It plans no
 * steps.
 */
@NullMarked
package dev.mainstay.cluster.health.cloud;

import org.jspecify.annotations.NullMarked;
