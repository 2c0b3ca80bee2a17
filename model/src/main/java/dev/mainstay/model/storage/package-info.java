/**
 * Reads and writes files on the control machine: text encodings, file modes and atomic replacement.
 * This package does not depend on the rest of the model.
 */
@NullMarked
package dev.mainstay.model.storage;

import org.jspecify.annotations.NullMarked;
