/** The steps that release and delete the servers that have passed the removal gate. */
@NullMarked
package dev.mainstay.features.servers.removal;

import org.jspecify.annotations.NullMarked;
