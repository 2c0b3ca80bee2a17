/** Lists the volumes, and finds their problems. */
@NullMarked
package dev.mainstay.features.volumes.status;

import org.jspecify.annotations.NullMarked;
