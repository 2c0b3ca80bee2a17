/** Runs the real planning and apply code against a simulated provider and cluster. */
package dev.mainstay.operations.simulation;
