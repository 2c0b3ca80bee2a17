/**
 * The agent that orders and renews the certificates of the ingress with lego. A timer runs it on
 * every master, and all its state is in the API.
 */
@NullMarked
package dev.mainstay.controller.acme;

import org.jspecify.annotations.NullMarked;
