/**
 * The node controller, which runs on each master. It knows nothing about SSH or the cluster file.
 * See docs/design/node-failover.md.
 */
@NullMarked
package dev.mainstay.controller;

import org.jspecify.annotations.NullMarked;
