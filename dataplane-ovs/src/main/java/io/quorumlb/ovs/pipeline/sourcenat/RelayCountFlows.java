package io.quorumlb.ovs.pipeline.sourcenat;

import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.RelayCountPriority;

/** Table 54: counts a listener's packets that came from a peer, whose table 8 has already counted them. */
public final class RelayCountFlows {
    private RelayCountFlows() {}

    /** Adds a source NAT listener's flow. */
    public static void add(SwitchIntent intent, ServedListener listener, FlowList flows) {
        if (!UnknownRequestFlows.relayed(intent, Match.of()).isEmpty()) {
            flows.add(
                    RelayCountPriority.LISTENER,
                    Match.of().with(Field.REG3, listener.id()),
                    Cookie.of(Cookie.Kind.SOURCE_NAT, listener.poolId(), listener.id()));
        }
    }
}
