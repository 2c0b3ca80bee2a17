package dev.mainstay.operations.json;

import java.util.List;

/** The output of {@code support-bundle}. */
public record SupportBundleJson(
    String file, long bytes, List<String> nodes, List<ProblemJson> problems) {}
