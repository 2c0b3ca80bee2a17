/** Options that several commands share, and their conversion to the arguments of operations. */
@NullMarked
package dev.mainstay.cli.options;

import org.jspecify.annotations.NullMarked;
