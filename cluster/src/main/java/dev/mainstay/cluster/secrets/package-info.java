/** Encrypts Secrets at rest: generates, distributes and rotates keys, and rewrites Secrets. */
@NullMarked
package dev.mainstay.cluster.secrets;

import org.jspecify.annotations.NullMarked;
