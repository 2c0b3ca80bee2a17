package dev.mainstay.endpoint;

import dev.mainstay.model.NodeName;

/**
 * A change in the state of a master.
 *
 * @param sessions how many connections were closed so that their clients reconnect to another
 *     master
 * @param why the reason why the master is not ready; empty if it is ready
 */
public record Change(NodeName master, MasterState state, int sessions, String why) {}
