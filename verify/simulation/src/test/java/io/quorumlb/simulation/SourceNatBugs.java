package io.quorumlb.simulation;

import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import java.util.List;

/** The planted bugs in the controller of source NAT. */
record SourceNatBugs(PlantedBug planted) {
    /** Returns the rules as the controller gets them. */
    SourceNatRules rules(SourceNatRules rules) {
        if (planted == PlantedBug.NEVER_RETRIES) {
            return SimSourceNat.withoutRetries(rules);
        }
        return planted == PlantedBug.NEVER_ENDS_IDLE_CONNECTIONS
                ? new SourceNatRules(rules.intent(), rules.timeouts(), rules.peers(), false, rules.resets())
                : rules;
    }

    /** Returns a request as its receiver gets it. */
    NatPeers.Request request(NatPeers.Request request) {
        return planted == PlantedBug.RESETS_WITHOUT_QUERY ? new NatPeers.Request(request.copies(), List.of()) : request;
    }

    /** Returns the result of a call as its caller gets it. */
    NatPeers.Result result(NatPeers.Request request, NatPeers.Result result) {
        return planted == PlantedBug.FORGETS_FAILED_COPIES && request.wanted().isEmpty()
                ? new NatPeers.Done(List.of())
                : result;
    }

    /** Returns true if a switch receives the packets that another has relayed. */
    boolean relays() {
        return planted != PlantedBug.NEVER_RELAYS;
    }
}
