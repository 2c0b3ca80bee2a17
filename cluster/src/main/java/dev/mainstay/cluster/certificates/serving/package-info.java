/** Approves the kubelets' requests for serving certificates. */
@NullMarked
package dev.mainstay.cluster.certificates.serving;

import org.jspecify.annotations.NullMarked;
