/** The support bundle, which combines the results of other operations. */
@NullMarked
package dev.mainstay.operations.support;

import org.jspecify.annotations.NullMarked;
