/**
 * What the server knows about the state of clusters: regular checks, the live map and metrics. It
 * changes no cluster.
 */
@NullMarked
package dev.mainstay.server.health;

import org.jspecify.annotations.NullMarked;
