package dev.mainstay.controller.api;

import java.time.Instant;

/**
 * An Event about a Node.
 *
 * @param name several masters create only one Event with the same name
 */
public record Event(
    String name, String node, String type, String reason, String message, Instant at) {}
