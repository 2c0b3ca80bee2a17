/**
 * What all operations share: the cluster they act on, proposals and their approval, and running a
 * plan under the lock with a journal. It knows no particular operation.
 */
@NullMarked
package dev.mainstay.operations.run;

import org.jspecify.annotations.NullMarked;
