package dev.mainstay.model;

/** One entry of {@code pools}: what its nodes have in common. */
public record PoolSpec(NodeMarks marks, NodeSettings settings) {}
