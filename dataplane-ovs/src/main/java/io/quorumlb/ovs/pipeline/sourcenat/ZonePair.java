package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.SHORT_LIVED;

import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.match.RegisterFlags;
import java.util.List;

/** The zones of a connection's two entries. */
record ZonePair(int clientSide, int memberSide, boolean shortLived) {
    /** Returns the ordinary pair and that of {@link ShortZoneFlows}. */
    static List<ZonePair> all(SwitchIntent intent) {
        ConntrackZones zones = intent.zones();
        return List.of(
                new ZonePair(zones.clientSide(), zones.memberSide(), false),
                new ZonePair(zones.shortClientSide(), zones.shortMemberSide(), true));
    }

    /** Restricts flags to the packets that use this pair. */
    RegisterFlags select(RegisterFlags flags) {
        return shortLived ? flags.on(SHORT_LIVED) : flags.off(SHORT_LIVED);
    }
}
