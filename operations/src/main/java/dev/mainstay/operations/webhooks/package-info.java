/** Requests to the webhooks of users, from the console and from autopilot. */
@NullMarked
package dev.mainstay.operations.webhooks;

import org.jspecify.annotations.NullMarked;
