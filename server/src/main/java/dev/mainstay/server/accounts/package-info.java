/** Users, their roles and the ways to sign in. */
@NullMarked
package dev.mainstay.server.accounts;

import org.jspecify.annotations.NullMarked;
