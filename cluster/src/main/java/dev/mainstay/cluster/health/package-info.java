/** The health rules that plans, steps and the status share. It queries no host. */
@NullMarked
package dev.mainstay.cluster.health;

import org.jspecify.annotations.NullMarked;
