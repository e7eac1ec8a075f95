package io.quorumlb.ovs.install;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.openflow.OutgoingFrame;
import io.quorumlb.ovs.packet.Icmpv6Repair;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatFlows;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Handles the ICMPv6 errors that the userspace datapath has damaged in a translation. */
final class Icmpv6Responder {
    private Icmpv6Responder() {}

    /** Returns a translated ICMPv6 error, repaired, with the actions that resume its way through the pipeline. */
    static Optional<OutgoingFrame> repair(IncomingFrame packet) {
        List<Action> resume = new ArrayList<>();
        SourceNatFlows.EGRESS_REGISTERS.forEach(
                register -> resume.add(new Action.SetField(register, packet.register(register))));
        resume.add(new Action.Resubmit(SourceNatFlows.tableAfterRepair(packet.cookie())));
        return Icmpv6Repair.of(packet.frame()).map(frame -> new OutgoingFrame(frame, resume));
    }
}
