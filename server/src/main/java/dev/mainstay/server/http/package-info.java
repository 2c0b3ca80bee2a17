/** Routes, their access rules, and the listener that enforces them. It knows no feature. */
@NullMarked
package dev.mainstay.server.http;

import org.jspecify.annotations.NullMarked;
