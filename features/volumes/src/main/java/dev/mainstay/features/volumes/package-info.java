/**
 * The volumes of the add-on local-storage, and the records of their moves and restores. The
 * packages below this one change them.
 */
@NullMarked
package dev.mainstay.features.volumes;

import org.jspecify.annotations.NullMarked;
