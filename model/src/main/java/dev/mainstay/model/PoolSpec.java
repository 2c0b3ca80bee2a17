package dev.mainstay.model;

/**
 * One entry of {@code pools}: what its nodes have in common.
 *
 * @param replace whether a spare may replace its nodes
 */
public record PoolSpec(
    NodeMarks marks, NodeSettings settings, boolean replace, MachineSpec machine) {}
