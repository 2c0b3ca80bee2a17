/**
 * The state of Nodes with a cloud provider, for the features that must respect it. It plans no
 * steps.
 */
@NullMarked
package dev.mainstay.cluster.nodes.cloud.state;

import org.jspecify.annotations.NullMarked;
