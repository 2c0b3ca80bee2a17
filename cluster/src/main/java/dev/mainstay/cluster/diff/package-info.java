/** Shows how a plan changes the files on hosts, line by line and without secrets. */
@NullMarked
package dev.mainstay.cluster.diff;

import org.jspecify.annotations.NullMarked;
