package io.quorumlb.ovs.openflow;

import io.quorumlb.ovs.flow.InstalledFlow;
import java.util.List;

/**
 * The result of dumping some flows.
 *
 * @param flows a flow is listed once for each filter that it matches
 * @param tables the statistics of all tables that were ever used, read after the flows
 */
public record FlowQuery(List<InstalledFlow> flows, List<TableStatistics> tables) {}
