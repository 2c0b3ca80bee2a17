/** Collects the evidence for a replacement. It depends on no verdict, and acts on nothing. */
@NullMarked
package dev.mainstay.controller.absence;

import org.jspecify.annotations.NullMarked;
