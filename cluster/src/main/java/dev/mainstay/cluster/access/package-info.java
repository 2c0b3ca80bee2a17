/**
 * User access to a cluster: credentials, kubeconfigs and a local endpoint. It does not know about
 * plans.
 */
@NullMarked
package dev.mainstay.cluster.access;

import org.jspecify.annotations.NullMarked;
