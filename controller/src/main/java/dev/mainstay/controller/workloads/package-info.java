/** What happens to the pods of a dead node. It does not decide that a node is dead. */
@NullMarked
package dev.mainstay.controller.workloads;

import org.jspecify.annotations.NullMarked;
