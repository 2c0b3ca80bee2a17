/** Runs from the request to the result: planning, approval, the queue and execution. */
@NullMarked
package dev.mainstay.server.runs;

import org.jspecify.annotations.NullMarked;
