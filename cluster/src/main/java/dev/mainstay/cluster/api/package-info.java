/**
 * The one client of the Kubernetes API, with requests and objects as data. It knows no feature, and
 * nothing about the state of a cluster.
 */
@NullMarked
package dev.mainstay.cluster.api;

import org.jspecify.annotations.NullMarked;
