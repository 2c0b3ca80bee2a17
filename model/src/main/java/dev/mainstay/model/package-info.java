/**
 * The desired state of a cluster as immutable records, and the problems and failures that all
 * modules report. This package does not access hosts or the Kubernetes API. Only the {@link
 * dev.mainstay.model.ClusterFile} facade depends on {@code model.file}.
 */
@NullMarked
package dev.mainstay.model;

import org.jspecify.annotations.NullMarked;
