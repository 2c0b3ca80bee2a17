/** Adapts the JDK's Ed25519 and ML-KEM to MINA, which otherwise takes them from Bouncy Castle. */
@NullMarked
package dev.mainstay.ssh.mina.crypto;

import org.jspecify.annotations.NullMarked;
