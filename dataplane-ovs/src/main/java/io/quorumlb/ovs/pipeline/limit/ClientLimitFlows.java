package io.quorumlb.ovs.pipeline.limit;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.limit.ControllerLimit.SELECTOR;

import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.Meter;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.Feature;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.limit.Priorities.ClientLimitPriority;
import io.quorumlb.ovs.pipeline.match.Headers;
import java.util.stream.Stream;

/** Table 123: a subroutine that applies the meter of a client's group. See {@link ControllerLimit}. */
public final class ClientLimitFlows {
    private static final long COOKIE = Cookie.of(Cookie.Kind.CLIENT_LIMIT, 0, 0);
    private static final int FLAGS = ControllerLimit.BY_SOURCE | ControllerLimit.BY_DESTINATION;

    private ClientLimitFlows() {}

    /** Adds the flows for the limits that an intent uses. */
    public static void add(SwitchIntent intent, FlowList flows) {
        flows.addTables(Feature.LIMIT);
        for (IpFamily family : IpFamily.values()) {
            addSelection(family, ControllerLimit.BY_SOURCE, Headers.source(family), flows);
            addSelection(family, ControllerLimit.BY_DESTINATION, Headers.destination(family), flows);
        }
        Stream.of(ControllerLimit.values())
                .filter(limit -> uses(intent, limit))
                .flatMap(limit -> limit.groups().stream())
                .forEach(meter -> addMeter(meter, flows));
    }

    private static boolean uses(SwitchIntent intent, ControllerLimit limit) {
        return switch (limit) {
            case REJECTIONS, ICMP_ERRORS, PATH_MTU -> true;
            case SOLICITATIONS -> intent.datapath() == DatapathType.SYSTEM;
            case RELEASES, RETRIES, UNKNOWN_PACKETS, RELAYS -> intent.usesSourceNat();
            case ICMPV6_REPAIRS, SOURCE_FRAGMENTS -> intent.datapath() == DatapathType.NETDEV && intent.usesSourceNat();
            case TOO_BIG_FOR_TUNNEL -> intent.tunnels().isPresent();
            case REQUEST_FRAGMENTS, REPLY_FRAGMENTS, RELAYED_FRAGMENTS ->
                !intent.fragments().isEmpty();
        };
    }

    private static void addSelection(IpFamily family, int flag, Field address, FlowList flows) {
        flows.add(
                ClientLimitPriority.SELECT_GROUP,
                Headers.ip(family).with(SELECTOR, flag, FLAGS),
                COOKIE,
                Instruction.ApplyActions.of(
                        new Action.SetField(SELECTOR, 0, FLAGS),
                        new Action.Move(address, 0, SELECTOR, 0, ControllerLimit.GROUP_BITS),
                        call(PipelineTable.CLIENT_LIMIT)));
    }

    private static void addMeter(Meter meter, FlowList flows) {
        flows.add(
                ClientLimitPriority.METER,
                Match.of().with(SELECTOR, meter.id()),
                COOKIE,
                Instruction.ApplyActions.of(new Action.ToMeter(meter.id())));
    }
}
