package io.quorumlb.node.core.gossip.state;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.node.core.install.state.SwitchState;
import java.util.List;

/**
 * The inputs from which a node's pool reports were built, used to find the reports that may have changed since.
 *
 * @param conditions the values that affect the reports of all pools
 * @param cluster the committed state
 * @param datapath the switch state
 */
public record PoolReportInputs(List<Object> conditions, ClusterState cluster, SwitchState datapath) {}
