/**
 * What a cluster file says about the servers that Mainstay creates. It knows no particular
 * provider.
 */
@NullMarked
package dev.mainstay.model.provider;

import org.jspecify.annotations.NullMarked;
