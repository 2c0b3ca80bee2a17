/** The round of an apply that changes the nodes, and what a journal records about its request. */
@NullMarked
package dev.mainstay.operations.apply;

import org.jspecify.annotations.NullMarked;
