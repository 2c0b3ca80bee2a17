/**
 * Implements the controller's host with systemd, nftables and the local proxy. It makes no
 * decisions.
 */
@NullMarked
package dev.mainstay.controller.linux;

import org.jspecify.annotations.NullMarked;
