/**
 * The public addresses and the routes of the built-in ingress, and the agent for its certificates.
 * Its chart and the load balancer belong to the add-ons and to the servers.
 */
@NullMarked
package dev.mainstay.features.ingress;

import org.jspecify.annotations.NullMarked;
