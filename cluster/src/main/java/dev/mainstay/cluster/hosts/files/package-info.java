/** Compares the files and units of a host with the desired ones, and writes them. */
@NullMarked
package dev.mainstay.cluster.hosts.files;

import org.jspecify.annotations.NullMarked;
