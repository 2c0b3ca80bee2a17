/** Black-box tests that run and kill Mainstay against real hosts, and then inspect those hosts. */
@NullMarked
package dev.mainstay.e2e;

import org.jspecify.annotations.NullMarked;
