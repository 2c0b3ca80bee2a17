/**
 * Parses YAML with line and column numbers and within size limits, and writes YAML for Kubernetes.
 * This package does not validate the keys of the cluster file.
 */
@NullMarked
package dev.mainstay.model.yaml;

import org.jspecify.annotations.NullMarked;
