package dev.mainstay.controller.api;

import java.util.Map;

/** A ConfigMap. */
public record ConfigMap(Metadata metadata, Map<String, String> data) {}
