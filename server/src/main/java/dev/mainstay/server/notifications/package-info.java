/** Webhooks and the delivery of their messages. */
@NullMarked
package dev.mainstay.server.notifications;

import org.jspecify.annotations.NullMarked;
