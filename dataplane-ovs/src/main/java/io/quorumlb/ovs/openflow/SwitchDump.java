package io.quorumlb.ovs.openflow;

import io.quorumlb.ovs.flow.Group;
import io.quorumlb.ovs.flow.InstalledFlow;
import java.util.List;

/**
 * The result of dumping a switch.
 *
 * @param ports all ports, in the switch's order
 * @param flows the flows of all tables, in the switch's order
 * @param groups all groups, in the switch's order
 */
public record SwitchDump(List<PortDescription> ports, List<InstalledFlow> flows, List<Group> groups) {}
