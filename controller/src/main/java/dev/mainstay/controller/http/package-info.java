/** Implements the controller's Kubernetes API over HTTPS. It makes no decisions. */
@NullMarked
package dev.mainstay.controller.http;

import org.jspecify.annotations.NullMarked;
