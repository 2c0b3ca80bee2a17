/**
 * Reads and writes cluster files. Each key is declared once, starting from {@code ClusterKeys}. The
 * lists of valid keys, the stored configuration, the JSON Schema and the reference page are derived
 * from those declarations.
 */
@NullMarked
package dev.mainstay.model.file;

import org.jspecify.annotations.NullMarked;
