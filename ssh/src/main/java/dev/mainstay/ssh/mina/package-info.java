/**
 * Implements the SSH transport with Apache MINA SSHD. No MINA type is exposed outside this package.
 */
@NullMarked
package dev.mainstay.ssh.mina;

import org.jspecify.annotations.NullMarked;
