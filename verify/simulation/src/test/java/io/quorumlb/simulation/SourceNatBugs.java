package io.quorumlb.simulation;

import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.sourcenat.NatCopy;
import io.quorumlb.ovs.sourcenat.NatPeers;
import java.util.List;

/** The planted bugs in the controller of source NAT. */
record SourceNatBugs(PlantedBug planted) {
    /** Returns the rules as the controller gets them. */
    SourceNatRules rules(SourceNatRules rules) {
        return planted == PlantedBug.NEVER_ENDS_IDLE_CONNECTIONS
                ? new SourceNatRules(rules.intent(), rules.timeouts(), rules.peers(), false)
                : rules;
    }

    /** Returns a request as its receiver gets it. */
    NatPeers.Request request(NatPeers.Request request) {
        return switch (planted) {
            case RESETS_WITHOUT_QUERY -> new NatPeers.Request(request.copies(), List.of());
            case NEVER_RESYNCHRONISES ->
                new NatPeers.Request(
                        request.copies().stream().filter(NatCopy::fresh).toList(), request.wanted());
            default -> request;
        };
    }

    /** Returns true if a switch receives the packets that another has relayed. */
    boolean relays() {
        return planted != PlantedBug.NEVER_RELAYS;
    }
}
