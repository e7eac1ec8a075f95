package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.model.ConfigObject;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.revision.MemberTimers;
import io.quorumlb.consensus.revision.ReverseDelta;
import io.quorumlb.consensus.revision.ReverseDelta.Part;
import io.quorumlb.consensus.revision.Revision;
import io.quorumlb.consensus.revision.RevisionHistory;
import io.quorumlb.proto.v1.SnapshotMemberTimers;
import io.quorumlb.proto.v1.SnapshotRevision;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** Converts the revision history. */
final class RevisionCodec {
    /** Past objects refer to others by ID only, because a name may since have passed to another object. */
    private static final Model NO_NAMES = Model.empty();

    private RevisionCodec() {}

    static List<SnapshotRevision> toWire(RevisionHistory history) {
        return history.revisions().stream().map(RevisionCodec::toWire).toList();
    }

    static RevisionHistory fromWire(List<SnapshotRevision> messages) {
        return RevisionHistory.of(messages.stream().map(RevisionCodec::fromWire).toList());
    }

    private static SnapshotRevision toWire(Revision revision) {
        ReverseDelta delta = revision.reverseDelta();
        var message = SnapshotRevision.newBuilder()
                .setRevision(revision.number())
                .setTimeMillis(revision.millis())
                .setCause(WireEnums.REVISION_CAUSE.toWire(revision.cause()))
                .setWrite(revision.write())
                .setCaller(revision.caller())
                .setEvicted(revision.evicted())
                .addAllMadeSegments(delta.segments().created())
                .addAllMadePools(delta.pools().created())
                .addAllMadeMembers(delta.members().created())
                .addAllMadeListeners(delta.listeners().created())
                .addAllMadeLoadBalancers(delta.loadBalancers().created())
                .addAllMadePrefixLists(delta.prefixLists().created())
                .addAllMadeTimers(delta.timers().created());
        delta.segments().old().values().forEach(old -> message.addSegments(ModelCodec.toWire(old)));
        delta.pools().old().values().forEach(old -> message.addPools(ModelCodec.toWire(old)));
        delta.members().old().values().forEach(old -> message.addMembers(SnapshotCodec.toWire(old, NO_NAMES)));
        delta.listeners().old().values().forEach(old -> message.addListeners(SnapshotCodec.toWire(old, NO_NAMES)));
        delta.loadBalancers().old().values().forEach(old -> message.addLoadBalancers(LoadBalancerCodec.toWire(old)));
        delta.prefixLists().old().values().forEach(old -> message.addPrefixLists(PrefixListCodec.toWire(old)));
        delta.timers()
                .old()
                .forEach((id, old) -> message.addTimers(
                        SnapshotMemberTimers.newBuilder().setMemberId(id).setTimers(TimersCodec.toWire(old))));
        return message.build();
    }

    private static Revision fromWire(SnapshotRevision message) {
        SortedMap<Integer, MemberTimers> timers =
                new TreeMap<>(TimersCodec.fromWire(message.getTimersList()).members());
        return new Revision(
                WireField.number("snapshot.revisions.revision", message.getRevision()),
                WireField.number("snapshot.revisions.time_millis", message.getTimeMillis()),
                WireEnums.REVISION_CAUSE.fromWire("snapshot.revisions.cause", message.getCause()),
                WireField.number("snapshot.revisions.write", message.getWrite()),
                message.getCaller(),
                WireField.number("snapshot.revisions.evicted", message.getEvicted()),
                new ReverseDelta(
                        part(message.getSegmentsList(), ModelCodec::fromWire, message.getMadeSegmentsList()),
                        part(message.getPoolsList(), ModelCodec::fromWire, message.getMadePoolsList()),
                        part(message.getMembersList(), SnapshotCodec::fromWire, message.getMadeMembersList()),
                        part(message.getListenersList(), SnapshotCodec::fromWire, message.getMadeListenersList()),
                        part(
                                message.getLoadBalancersList(),
                                LoadBalancerCodec::fromWire,
                                message.getMadeLoadBalancersList()),
                        part(message.getPrefixListsList(), PrefixListCodec::fromWire, message.getMadePrefixListsList()),
                        new Part<>(timers, new TreeSet<>(message.getMadeTimersList()))));
    }

    private static <M, T extends ConfigObject> Part<T> part(
            List<M> messages, Function<M, T> decoder, List<Integer> created) {
        return new Part<>(SnapshotCodec.byId("revisions", messages, decoder), new TreeSet<>(created));
    }
}
