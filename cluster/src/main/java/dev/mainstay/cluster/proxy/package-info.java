/**
 * The configuration of the local proxy and its health checks. It does not know how the proxy is
 * installed.
 */
@NullMarked
package dev.mainstay.cluster.proxy;

import org.jspecify.annotations.NullMarked;
