/**
 * Compares the disks with the API: where the data of each claim is, and which other copies exist.
 */
@NullMarked
package dev.mainstay.features.volumes.copies;

import org.jspecify.annotations.NullMarked;
