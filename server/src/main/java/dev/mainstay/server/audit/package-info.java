/** The record of who changed what. */
@NullMarked
package dev.mainstay.server.audit;

import org.jspecify.annotations.NullMarked;
