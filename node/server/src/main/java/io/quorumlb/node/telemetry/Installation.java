package io.quorumlb.node.telemetry;

import io.quorumlb.consensus.model.NodeId;
import java.io.File;
import java.time.InstantSource;

/**
 * Which node the meters are of, and what it runs on.
 *
 * @param node its id
 * @param version of the program, empty if it is not known
 * @param data directory of the replicated log
 * @param wall the wall clock
 */
public record Installation(NodeId node, String version, File data, InstantSource wall) {}
