package io.quorumlb.ovs.install;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.openflow.OutgoingFrame;
import io.quorumlb.ovs.openflow.PacketInResponse;
import io.quorumlb.ovs.packet.Icmpv6Repair;
import io.quorumlb.ovs.packet.TransportFrame;
import io.quorumlb.ovs.pipeline.fragment.FragmentFlows;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatFlows;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Handles the packet-ins of source NAT: releases connections and repairs ICMPv6 errors. */
final class SourceNatResponder {
    private SourceNatResponder() {}

    /**
     * Deletes one conntrack entry of a connection whose member is down or deleted. The untranslated packet then passes
     * the pipeline again and reaches its slot's owner, which resets a TCP connection and takes over a UDP flow.
     */
    static List<PacketInResponse> release(IncomingFrame packet, ConntrackZones zones) {
        Optional<TransportFrame> tuple = TransportFrame.parse(packet.frame())
                .filter(found -> found.sourcePort() != 0 && found.destinationPort() != 0);
        if (tuple.isEmpty()) {
            return List.of();
        }
        if (!SourceNatFlows.releasesClientSide(packet.cookie())) {
            return List.of(flush(zones.memberSide(), tuple.get()));
        }
        // The falling TTL ends the cycle if the entry survives.
        return List.of(
                flush(zones.clientSide(), tuple.get()),
                new PacketInResponse.Reinject(
                        packet.port(),
                        new OutgoingFrame(
                                packet.frame(),
                                List.of(
                                        // A packet-out does not pass the nftables rule.
                                        new Action.SetField(Field.PKT_MARK, packet.register(Field.PKT_MARK)),
                                        FragmentFlows.restoreFlag(packet::register),
                                        new Action.DecTtl(),
                                        new Action.Resubmit(PipelineTable.INGRESS.id())))));
    }

    private static PacketInResponse flush(int zone, TransportFrame tuple) {
        return new PacketInResponse.FlushConnection(
                zone, tuple.from(), tuple.to(), tuple.protocol(), tuple.sourcePort(), tuple.destinationPort());
    }

    /** Returns a translated ICMPv6 error, repaired, with the actions that resume its way through the pipeline. */
    static Optional<OutgoingFrame> repair(IncomingFrame packet) {
        List<Action> resume = new ArrayList<>();
        SourceNatFlows.EGRESS_REGISTERS.forEach(
                register -> resume.add(new Action.SetField(register, packet.register(register))));
        resume.add(new Action.Resubmit(SourceNatFlows.tableAfterRepair(packet.cookie())));
        return Icmpv6Repair.of(packet.frame()).map(frame -> new OutgoingFrame(frame, resume));
    }
}
