/**
 * Resumable downloads that tolerate slow and unreliable networks, and work behind proxies. This
 * package does not know what it downloads.
 */
@NullMarked
package dev.mainstay.bundle.download;

import org.jspecify.annotations.NullMarked;
