/** Observes Helm releases and their objects. It does not know the charts of the cluster file. */
@NullMarked
package dev.mainstay.features.addons.releases;

import org.jspecify.annotations.NullMarked;
