/**
 * The observed state of one host, including its /etc/hosts. It does not know about the Kubernetes
 * API or plans.
 */
@NullMarked
package dev.mainstay.cluster.facts;

import org.jspecify.annotations.NullMarked;
