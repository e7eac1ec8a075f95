package io.quorumlb.ovs.pipeline.tracking;

import static io.quorumlb.ovs.pipeline.layout.ConnectionState.ADOPTABLE;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CARRIED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CLOSE;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CLOSED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.ESTABLISH;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.ESTABLISHED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.FINISHED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.FLAGS;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.KNOWN;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.LEARNING;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.MARK;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.MEMBER;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.OPEN;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.OPENED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.PREVIOUS;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.RELEASED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.REPEATED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.UDP;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.write;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import io.quorumlb.ovs.pipeline.priority.DecisionPriority;
import java.util.stream.Stream;

/** Table 83: chooses a tracked packet's member, and what to write into the connection table. */
public final class ConnectionDecisionFlows {
    private final FlowList flows;

    /** Creates a builder, with which another feature can add its own decisions. */
    public ConnectionDecisionFlows(FlowList flows) {
        this.flows = flows;
    }

    static void addShared(SwitchIntent intent, Replication replication, FlowList flows) {
        var table = new ConnectionDecisionFlows(flows);
        for (IpFamily family : IpFamily.values()) {
            table.addSyn(intent.datapath(), TcpFlags.syn(family));
            table.add(
                    DecisionPriority.RESET_AFTER_CLOSE,
                    FLAGS.on(KNOWN | CLOSED).off(FINISHED).in(TcpFlags.rst(family)),
                    FLAGS.on(FINISHED | REPEATED).set(),
                    write(CLOSE, CopyKind.FINISH));
            table.add(
                    DecisionPriority.RESET,
                    FLAGS.on(KNOWN).off(CLOSED).in(TcpFlags.rst(family)),
                    FLAGS.on(CLOSED | FINISHED).set(),
                    write(CLOSE, CopyKind.CLOSE));
            table.add(
                    DecisionPriority.CLOSE,
                    FLAGS.on(KNOWN).off(CLOSED).in(TcpFlags.fin(family)),
                    FLAGS.on(CLOSED).set(),
                    write(CLOSE, CopyKind.CLOSE));
            table.add(
                    DecisionPriority.ESTABLISH,
                    FLAGS.on(KNOWN).off(ESTABLISHED | CLOSED).in(TcpFlags.plainAck(family)),
                    establish());
            table.addPrevious(
                    DecisionPriority.ADOPTABLE_ACK,
                    TcpFlags.plainAck(family),
                    FLAGS.on(ADOPTABLE).set());
        }
        table.add(
                DecisionPriority.MARK_CARRIED,
                FLAGS.on(KNOWN | ESTABLISHED).off(CARRIED).match(),
                FLAGS.on(CARRIED).set(),
                write(MARK));
        table.add(DecisionPriority.KNOWN, FLAGS.on(KNOWN).match());
        if (replication.filling()) {
            flows.add(DecisionPriority.FILLING, FLAGS.off(RELEASED).match(), Cookie.of(Cookie.Kind.FILLING, 0, 0));
        }
        table.addPrevious(DecisionPriority.OLDER_UDP, FLAGS.on(UDP | LEARNING).match(), establish());
        table.add(DecisionPriority.NEW_UDP, FLAGS.on(UDP).match(), establish());
        table.addPrevious(DecisionPriority.OTHER, Match.of());
    }

    /** Returns the actions that write an established entry and copy it to the peers. */
    public static Action[] establish() {
        return new Action[] {FLAGS.on(ESTABLISHED | CARRIED).set(), write(ESTABLISH, CopyKind.OPEN)};
    }

    /** A repeated SYN follows the first one. Its entry is not copied, so a flood fills no peer's table. */
    private void addSyn(DatapathType datapath, Match syn) {
        add(DecisionPriority.KNOWN_SYN, FLAGS.on(KNOWN).in(syn));
        add(DecisionPriority.SYN_WITHOUT_MEMBER, syn.with(MEMBER, 0));
        if (datapath == DatapathType.SYSTEM) {
            // Linux drops the SYN if its table is full.
            add(DecisionPriority.NEW_SYN, syn, write(OPEN));
            return;
        }
        // A full zone takes no entry. The connection's later packets will go to the previous owner, so the SYN must.
        addPrevious(DecisionPriority.UNRECORDED_SYN, FLAGS.on(OPENED).in(syn));
        flows.add(
                DecisionPriority.NEW_SYN,
                syn,
                ConnectionState.sharedCookie(),
                Instruction.ApplyActions.of(
                        FLAGS.on(OPENED).set(),
                        new Action.ConntrackClear(),
                        ConnectionState.commit(PipelineTable.ENTRY.id(), false)));
    }

    /** Adds two flows that choose the previous owner if there is one. The priority is a range of two. */
    public void addPrevious(Priority priority, Match match, Action... more) {
        add(priority.plus(1), match.with(PREVIOUS, 0), more);
        add(
                priority,
                match,
                Stream.concat(Stream.of(new Action.Move(PREVIOUS, MEMBER)), Stream.of(more))
                        .toArray(Action[]::new));
    }

    /** Adds a decision that runs the actions and continues with the comparison. */
    public void add(Priority priority, Match match, Action... actions) {
        Instruction next = goTo(PipelineTable.COMPARISON);
        flows.add(
                priority,
                match,
                ConnectionState.sharedCookie(),
                actions.length == 0
                        ? new Instruction[] {next}
                        : new Instruction[] {Instruction.ApplyActions.of(actions), next});
    }
}
