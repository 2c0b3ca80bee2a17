/** Shows the volumes of the add-on local-storage, and their backups. */
@NullMarked
package dev.mainstay.server.volumes;

import org.jspecify.annotations.NullMarked;
