/** Encrypts Secrets at rest: generates, distributes and rotates keys, and rewrites Secrets. */
@NullMarked
package dev.mainstay.cluster.encryption;

import org.jspecify.annotations.NullMarked;
