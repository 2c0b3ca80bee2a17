/** The values of the {@code failover} key. */
@NullMarked
package dev.mainstay.model.failover;

import org.jspecify.annotations.NullMarked;
