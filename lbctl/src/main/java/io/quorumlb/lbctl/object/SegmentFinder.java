package io.quorumlb.lbctl.object;

import io.quorumlb.client.manifest.SegmentChoices;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.SegmentChoice;
import io.quorumlb.proto.v1.ListNodesRequest;
import io.quorumlb.service.NodeAddresses;
import java.util.Optional;

/** Selects the segment for a member's address, which nodes of earlier releases do not do themselves. */
public final class SegmentFinder {
    private final SegmentChoice choice;

    private SegmentFinder(SegmentChoice choice) {
        this.choice = choice;
    }

    /** Reads the addresses of the nodes with their segments. Release 1.0.0 reports no addresses. */
    public static NodeAddresses readNodes(Session session) {
        return new NodeAddresses(
                session.query(stub -> stub.listNodes(ListNodesRequest.getDefaultInstance()))
                        .getHostsList(),
                session.read(ObjectPages.segments()).getSegmentsList());
    }

    /** Reads the cluster's segments. */
    public static SegmentFinder read(Session session) {
        return new SegmentFinder(
                SegmentChoices.of(session.read(ObjectPages.segments()).getSegmentsList()));
    }

    /**
     * Returns the name of the segment that contains the address, or else of the segment whose router leads to it.
     *
     * @param vip selects among several segments with a router: the one that contains it wins
     * @throws CommandFailure if no segment fits, or several do
     */
    public String find(IpAddress member, Optional<IpAddress> vip) {
        return choice.find(member, vip.stream().toList())
                .orElseThrow(() -> new CommandFailure(ExitCode.FAILURE, choice.describeFailure(member, "--segment")));
    }
}
