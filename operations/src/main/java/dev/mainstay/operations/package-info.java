/**
 * One class for each thing that a user can ask for. An operation takes the cluster lock, orders its
 * work and writes the journal, so that every front end follows the same rules. It never prints or
 * prompts.
 */
@NullMarked
package dev.mainstay.operations;

import org.jspecify.annotations.NullMarked;
