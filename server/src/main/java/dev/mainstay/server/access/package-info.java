/** Short-lived kubeconfigs for the users of the server. */
@NullMarked
package dev.mainstay.server.access;

import org.jspecify.annotations.NullMarked;
