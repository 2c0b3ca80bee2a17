/** Collects the content of a support bundle, and removes secrets from it. */
@NullMarked
package dev.mainstay.cluster.support;

import org.jspecify.annotations.NullMarked;
