package dev.mainstay.controller.host;

/**
 * Another node, as the local proxy sees it.
 *
 * @param name its short name
 * @param isUp whether its kubelet's port accepts connections
 */
public record Peer(String name, String address, boolean isUp) {}
