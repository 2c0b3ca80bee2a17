/**
 * Finds unreachable nodes, and holds the protocol of votes and verdicts on their Leases. It touches
 * no pod.
 */
@NullMarked
package dev.mainstay.controller.verdict;

import org.jspecify.annotations.NullMarked;
