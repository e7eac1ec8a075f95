package io.quorumlb.node.telemetry;

import io.quorumlb.consensus.model.NodeId;
import java.io.File;
import java.time.InstantSource;

/**
 * The identity and host resources of the metered node.
 *
 * @param node the node ID
 * @param version the software version; empty if unknown
 * @param data the directory of the Raft log
 * @param clock the wall clock
 */
public record NodeEnvironment(NodeId node, String version, File data, InstantSource clock) {}
