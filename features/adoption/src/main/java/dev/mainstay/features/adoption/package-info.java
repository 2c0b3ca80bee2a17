/**
 * Describes a cluster that kubeadm alone has set up, and turns its nodes into managed ones. Joining
 * masters and restarting static pods are left to the ordinary plans.
 */
@NullMarked
package dev.mainstay.features.adoption;

import org.jspecify.annotations.NullMarked;
