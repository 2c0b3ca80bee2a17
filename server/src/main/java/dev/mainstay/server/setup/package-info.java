/** The guide that creates or adopts a cluster. A setup becomes a cluster only in its last step. */
@NullMarked
package dev.mainstay.server.setup;

import org.jspecify.annotations.NullMarked;
