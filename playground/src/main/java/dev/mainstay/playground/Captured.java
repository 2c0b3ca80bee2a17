package dev.mainstay.playground;

/** The result of a command, with its output decoded as UTF-8. */
public record Captured(int exit, String stdout, String stderr) {}
