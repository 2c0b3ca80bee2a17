/**
 * Decides which certificate requests of kubelets are genuine, for the masters and for an apply. It
 * sends no request, and reads no key.
 */
@NullMarked
package dev.mainstay.controller.requests;

import org.jspecify.annotations.NullMarked;
