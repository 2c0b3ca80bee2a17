/** Lists, checks and renews the cluster's certificates. It does not know about user access. */
@NullMarked
package dev.mainstay.cluster.certificates;

import org.jspecify.annotations.NullMarked;
