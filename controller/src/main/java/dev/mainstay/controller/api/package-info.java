/** The parts of the Kubernetes API that the controller uses, as records. It knows no transport. */
@NullMarked
package dev.mainstay.controller.api;

import org.jspecify.annotations.NullMarked;
