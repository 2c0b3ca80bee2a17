/**
 * Plans of steps, and the engine that runs them in dependency order with progress reports and a
 * journal. It knows hosts only by name and knows nothing about Kubernetes.
 */
@NullMarked
package dev.mainstay.engine;

import org.jspecify.annotations.NullMarked;
