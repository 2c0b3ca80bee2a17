/**
 * The backup agent, which runs on every node of a cluster with volume backups. Mainstay reads
 * volumes and backups with the same records.
 */
@NullMarked
package dev.mainstay.controller.volumes;

import org.jspecify.annotations.NullMarked;
