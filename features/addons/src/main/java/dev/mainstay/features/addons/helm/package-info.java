/** Plans and runs the installation, repair and removal of releases. */
@NullMarked
package dev.mainstay.features.addons.helm;

import org.jspecify.annotations.NullMarked;
