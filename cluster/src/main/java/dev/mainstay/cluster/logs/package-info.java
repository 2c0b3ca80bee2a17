/** Reads the logs of system components over SSH. It needs neither the API nor containerd. */
@NullMarked
package dev.mainstay.cluster.logs;

import org.jspecify.annotations.NullMarked;
