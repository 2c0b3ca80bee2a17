/** Installs autopilot on the masters, and gives each instance its files and its logins. */
@NullMarked
package dev.mainstay.features.autopilot.instance;

import org.jspecify.annotations.NullMarked;
