/**
 * Compares the API objects that features require with the live cluster, and restores them. The
 * features declare these objects.
 */
@NullMarked
package dev.mainstay.cluster.objects;

import org.jspecify.annotations.NullMarked;
