/**
 * Installs, upgrades and removes add-ons as Helm releases. Charts are rendered on the control
 * machine for the plan, and installed by Helm on a master.
 */
@NullMarked
package dev.mainstay.cluster.charts;

import org.jspecify.annotations.NullMarked;
