/**
 * Changes that go through the Kubernetes API: the pod network, DNS, node labels and uploading the
 * stored configuration. It does not know about files on hosts.
 */
@NullMarked
package dev.mainstay.cluster.addons;

import org.jspecify.annotations.NullMarked;
