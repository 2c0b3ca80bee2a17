/** Binds claims to their data again, and repairs what else keeps volumes from working. */
@NullMarked
package dev.mainstay.features.volumes.repair;

import org.jspecify.annotations.NullMarked;
