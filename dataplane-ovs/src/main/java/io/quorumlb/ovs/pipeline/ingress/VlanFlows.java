package io.quorumlb.ovs.pipeline.ingress;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.priority.IngressPriority;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Table 0: treats a frame with an 802.1p priority tag (VLAN 0) as untagged, and drops the frames of real VLANs. */
public final class VlanFlows {
    private static final int OFPVID_PRESENT = 0x1000;

    private VlanFlows() {}

    /** Adds the flows for every link. */
    public static void add(SwitchIntent intent, FlowList flows) {
        SortedSet<Integer> ports = new TreeSet<>(List.of(intent.uplink().number()));
        intent.segments().values().forEach(segment -> ports.add(segment.port().number()));
        intent.links().idle().forEach(port -> ports.add(port.number()));
        for (int port : ports) {
            Match frames = Match.of().with(Field.IN_PORT, port);
            flows.add(
                    IngressPriority.PRIORITY_TAG,
                    frames.with(Field.VLAN_VID, OFPVID_PRESENT),
                    Cookie.of(Cookie.Kind.INGRESS, 0, 0),
                    Instruction.ApplyActions.of(new Action.PopVlan(), new Action.Resubmit(PipelineTable.INGRESS.id())));
            flows.add(
                    IngressPriority.OTHER_VLAN,
                    frames.with(Field.VLAN_VID, OFPVID_PRESENT, OFPVID_PRESENT),
                    Cookie.of(Cookie.Kind.NOT_OURS, 0, 0));
        }
    }
}
