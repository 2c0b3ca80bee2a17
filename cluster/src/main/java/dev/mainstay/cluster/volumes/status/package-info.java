/** Lists the volumes, and finds their problems. */
@NullMarked
package dev.mainstay.cluster.volumes.status;

import org.jspecify.annotations.NullMarked;
