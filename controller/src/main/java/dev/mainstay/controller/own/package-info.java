/** What the controller does for its own master. */
@NullMarked
package dev.mainstay.controller.own;

import org.jspecify.annotations.NullMarked;
