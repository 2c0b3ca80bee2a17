/**
 * What the controller reports about itself and about missing nodes. Mainstay reads these records.
 */
@NullMarked
package dev.mainstay.controller.report;

import org.jspecify.annotations.NullMarked;
