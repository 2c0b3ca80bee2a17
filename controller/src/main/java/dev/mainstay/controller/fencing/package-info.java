/** Powers a dead node off, if that frees something and the budget allows it. */
@NullMarked
package dev.mainstay.controller.fencing;

import org.jspecify.annotations.NullMarked;
