/** Plans and runs the installation, repair and removal of releases. */
@NullMarked
package dev.mainstay.cluster.addons.helm;

import org.jspecify.annotations.NullMarked;
