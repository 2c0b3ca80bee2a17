/**
 * The restic repository of a claim: its keys, its backups, their read-back and their repair. It
 * knows nothing about Kubernetes.
 */
@NullMarked
package dev.mainstay.controller.volumes.restic;

import org.jspecify.annotations.NullMarked;
