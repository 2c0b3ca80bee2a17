/** What the controller needs from the master that it runs on, and its settings. */
@NullMarked
package dev.mainstay.controller.host;

import org.jspecify.annotations.NullMarked;
