package dev.mainstay.bundle;

import java.time.Duration;

/**
 * How long one part of creating a bundle took.
 *
 * @param name such as {@code kubernetes 1.36.3} or {@code image registry.k8s.io/pause:3.10.2}
 * @param time wall-clock time; parts may overlap
 * @param bytes the size of the part's output
 */
public record PartTime(String name, Duration time, long bytes) {}
