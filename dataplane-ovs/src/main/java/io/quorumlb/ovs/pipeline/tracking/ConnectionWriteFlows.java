package io.quorumlb.ovs.pipeline.tracking;

import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CLOSE;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.ESTABLISH;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.OPEN;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.OPERATION;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.REPLACE;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.WRITE;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.priority.ReplyEntryPriority;
import io.quorumlb.ovs.pipeline.priority.WritePriority;
import io.quorumlb.ovs.pipeline.tracking.Priorities.StorePriority;
import java.util.ArrayList;
import java.util.List;

/**
 * Tables 86 to 88: write an entry of the connection table. They are subroutines, and leave the packet as it was.
 *
 * <p>Conntrack sees only the client's packets, because replies may pass another node. It chooses an entry's timeout by
 * the TCP state of both sides, so these flows also show it a packet reversed, as if the member had sent it.
 */
final class ConnectionWriteFlows {
    private static final Action COMMIT = ConnectionState.commit(Action.Conntrack.NO_RECIRCULATION, false);
    private static final Action FORCE = ConnectionState.commit(Action.Conntrack.NO_RECIRCULATION, true);

    private ConnectionWriteFlows() {}

    static void addShared(SwitchIntent intent, FlowList flows) {
        long cookie = ConnectionState.sharedCookie();
        for (IpFamily family : IpFamily.values()) {
            for (Protocol protocol : Protocol.values()) {
                List<Action> actions = new ArrayList<>(ConnectionState.selectZone(intent, protocol));
                actions.add(call(PipelineTable.STORE));
                actions.add(new Action.Clone(List.of(call(PipelineTable.REPLY_ENTRY))));
                actions.add(call(PipelineTable.SEND_COPY));
                flows.add(
                        WritePriority.WRITE,
                        OPERATION.on(WRITE).in(Headers.transport(family, protocol)),
                        cookie,
                        new Instruction.ApplyActions(actions));
            }
            addTcp(intent, family, flows);
            flows.add(StorePriority.COMMIT, Headers.ip(family), cookie, Instruction.ApplyActions.of(COMMIT));
        }
        flows.add(WritePriority.OTHER, Match.of(), cookie);
        flows.add(ReplyEntryPriority.OTHER, Match.of(), cookie);
    }

    private static void addTcp(SwitchIntent intent, IpFamily family, FlowList flows) {
        List<Action> reverse = reverse(family);
        List<Action> replace = sequence(reverse, List.of(FORCE), reverse);
        List<Action> establish;
        if (intent.datapath() == DatapathType.SYSTEM) {
            // Linux takes the ACK after a SYN without a SYN-ACK for invalid, but accepts it as the reply to a reversed
            // SYN. That ACK then recreates the entry in its own direction.
            store(StorePriority.OPEN, OPEN, family, replace, flows);
            // Linux ignores "force" if the packet was last tracked in another zone, as it is for a reply entry.
            Action lookUp = new Action.Conntrack(Action.Conntrack.ZONE_IN_REGISTER, Action.Conntrack.NO_RECIRCULATION);
            replace = sequence(reverse, List.of(lookUp, FORCE), reverse);
            // Linux skips a packet that it has tracked in the same zone just before.
            List<Action> otherZone =
                    List.of(new Action.Conntrack(intent.zones().admitted(), Action.Conntrack.NO_RECIRCULATION));
            // The second and third commit make the entry assured, which a full table does not evict.
            establish = intent.replication().filter(Replication::crowded).isPresent()
                    ? List.of(FORCE)
                    : sequence(
                            List.of(FORCE), reverse, otherZone, List.of(COMMIT), reverse, otherZone, List.of(COMMIT));
        } else {
            establish = sequence(List.of(FORCE), reverse, List.of(COMMIT), reverse, List.of(COMMIT));
            // After a FIN from one side only, the entry would stay as long as an open one.
            store(
                    StorePriority.CLOSE,
                    CLOSE,
                    family,
                    sequence(List.of(COMMIT), reverse, List.of(COMMIT), reverse, List.of(COMMIT)),
                    flows);
        }
        store(StorePriority.REPLACE, REPLACE, family, sequence(replace, establish), flows);
        store(StorePriority.ESTABLISH, ESTABLISH, family, establish, flows);
    }

    private static void store(
            Priority priority, long operation, IpFamily family, List<Action> actions, FlowList flows) {
        flows.add(
                priority,
                OPERATION.on(operation).in(Headers.transport(family, Protocol.TCP)),
                ConnectionState.sharedCookie(),
                new Instruction.ApplyActions(actions));
    }

    /** Returns the actions that swap addresses and ports, and change no register. */
    static List<Action> reverse(IpFamily family) {
        return sequence(swap(Headers.source(family), Headers.destination(family)), swap(Field.TCP_SRC, Field.TCP_DST));
    }

    private static List<Action> swap(Field one, Field other) {
        return List.of(new Action.Push(one), new Action.Move(other, one), new Action.Pop(other));
    }

    @SafeVarargs
    private static List<Action> sequence(List<Action>... parts) {
        List<Action> actions = new ArrayList<>();
        for (List<Action> part : parts) {
            actions.addAll(part);
        }
        return actions;
    }
}
