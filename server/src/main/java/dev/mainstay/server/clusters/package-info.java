/**
 * The stored clusters with their revisions and secrets, and the workspaces that confine what a
 * cluster file can refer to.
 */
@NullMarked
package dev.mainstay.server.clusters;

import org.jspecify.annotations.NullMarked;
