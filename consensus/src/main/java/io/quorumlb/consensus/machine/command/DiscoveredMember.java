package io.quorumlb.consensus.machine.command;

import io.quorumlb.consensus.model.Discovery;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.maglev.MemberKey;
import io.soabase.recordbuilder.core.RecordBuilder;

/** The values of a member that follow from DNS. */
@RecordBuilder
public record DiscoveredMember(MemberKey key, int segmentId, int weight, Discovery discovery)
        implements DiscoveredMemberBuilder.With {
    /** Returns the current values of a discovered member. */
    public static DiscoveredMember of(Member member) {
        return new DiscoveredMember(
                member.key(),
                member.segmentId(),
                member.weight(),
                member.discovery().orElseThrow());
    }

    /** Returns a copy in another state. */
    public DiscoveredMember withState(Discovery.State state) {
        return withDiscovery(new Discovery(state, discovery.priority()));
    }
}
