/** Stand-ins for the APIs of providers, and the faults that every provider must survive. */
@NullMarked
package dev.mainstay.e2e.providers;

import org.jspecify.annotations.NullMarked;
