package io.quorumlb.lbctl.session;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.MaintenanceText;
import io.quorumlb.lbctl.output.OutputFormat;
import io.quorumlb.lbctl.output.TimersText;
import io.quorumlb.lbctl.output.YamlOutput;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.ChangeKind;
import io.quorumlb.proto.v1.ClusterEvent;
import io.quorumlb.proto.v1.CommittedChange;
import io.quorumlb.proto.v1.GenerationEvent;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.SlotFunction;
import io.quorumlb.proto.v1.TimedMember;
import io.quorumlb.proto.v1.WatchResponse;
import io.quorumlb.text.ControlEscapes;
import java.time.Instant;
import java.util.List;

/** Prints committed changes, one event at a time: as a line, or as the log entry's object with only that event. */
final class ChangePrinter {
    private final Console console;
    private final OutputFormat format;

    ChangePrinter(Console console, OutputFormat format) {
        this.console = console;
        this.format = format;
    }

    /** Prints the events of one Raft log entry. */
    void write(CommittedChange entry) {
        for (ClusterEvent event : entry.getChange().getEventsList()) {
            switch (format) {
                case TABLE, WIDE -> console.out().println(ControlEscapes.of(line(entry, event)));
                case JSON -> console.out().println(ControlEscapes.ofDocument(json(withSingleEvent(entry, event))));
                case YAML -> {
                    console.out().println("---");
                    new YamlOutput(console).print(withSingleEvent(entry, event), (_, _) -> {});
                }
            }
        }
    }

    private static CommittedChange withSingleEvent(CommittedChange entry, ClusterEvent event) {
        WatchResponse change =
                entry.getChange().toBuilder().clearEvents().addEvents(event).build();
        return entry.toBuilder().setChange(change).build();
    }

    private static String json(CommittedChange change) {
        try {
            return JsonFormat.printer()
                    .alwaysPrintFieldsWithNoPresence()
                    .omittingInsignificantWhitespace()
                    .print(change);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("only Any can fail to print, and no event has one", e);
        }
    }

    /** Returns the time, index, event type, object and change as one line. */
    private static String line(CommittedChange entry, ClusterEvent event) {
        String time = Instant.ofEpochMilli(entry.getAppliedMillis()).toString();
        return "%s %s %s%s"
                .formatted(
                        time,
                        Long.toUnsignedString(entry.getChange().getIndex()),
                        text(entry, event),
                        revision(entry, event));
    }

    /** Returns the revision that the writing command printed; empty for events that do not change the configuration. */
    private static String revision(CommittedChange entry, ClusterEvent event) {
        return switch (event.getEventCase()) {
            case SEGMENT, POOL, MEMBER, LISTENER, LOAD_BALANCER, PREFIX_LIST, TIMERS, GENERATION ->
                ", revision " + Long.toUnsignedString(entry.getChange().getRevision());
            case EMPTINESS,
                    SERVICE,
                    MAINTENANCE,
                    GATEWAY,
                    VIP,
                    SLOT_FUNCTION,
                    PROVISIONAL_TAKEOVER,
                    FAILOVER_TIME_MILLIS,
                    FEATURE_LEVEL,
                    NODE,
                    EVENT_NOT_SET -> "";
        };
    }

    private static String text(CommittedChange entry, ClusterEvent event) {
        return switch (event.getEventCase()) {
            case SEGMENT ->
                "segment %s %s"
                        .formatted(
                                event.getSegment().getSegment().getName(),
                                kindName(event.getSegment().getKind()));
            case POOL ->
                "pool %s %s"
                        .formatted(
                                event.getPool().getPool().getName(),
                                kindName(event.getPool().getKind()));
            case MEMBER ->
                member(event.getMember().getMember(), kindName(event.getMember().getKind()));
            case LISTENER ->
                "listener %s %s"
                        .formatted(
                                event.getListener().getListener().getName(),
                                kindName(event.getListener().getKind()));
            case GENERATION -> generation(event.getGeneration());
            case EMPTINESS ->
                "emptiness %s %s"
                        .formatted(
                                event.getEmptiness().getPool(),
                                event.getEmptiness().getEmpty() ? "is empty" : "is no longer empty");
            case SERVICE ->
                "service %s %s"
                        .formatted(
                                event.getService().getNode(),
                                event.getService().getInService()
                                        ? "in service"
                                        : "out of service: "
                                                + event.getService().getReason());
            case MAINTENANCE ->
                "maintenance %s %s"
                        .formatted(
                                event.getMaintenance().getNode(),
                                event.getMaintenance().hasMaintenance()
                                        ? MaintenanceText.of(
                                                event.getMaintenance().getMaintenance())
                                        : "has ended");
            case GATEWAY ->
                "gateway segment %d, preferred owner %s: now owned by %s"
                        .formatted(
                                event.getGateway().getSegmentId(),
                                event.getGateway().getHome(),
                                event.getGateway().getOwner());
            case VIP ->
                "vip %s %s"
                        .formatted(
                                event.getVip().getAddress(),
                                event.getVip().getOwner().isEmpty()
                                        ? "no longer has an owner"
                                        : "owned by " + event.getVip().getOwner());
            case SLOT_FUNCTION ->
                "slot-function cluster " + EnumNames.lower(SlotFunction.class, event.getSlotFunctionValue());
            case NODE ->
                "node %s %s"
                        .formatted(
                                event.getNode().getNode().getId(),
                                kindName(event.getNode().getKind()));
            case PROVISIONAL_TAKEOVER ->
                "provisional-takeover cluster " + (event.getProvisionalTakeover() ? "on" : "off");
            case FAILOVER_TIME_MILLIS -> "failover-time cluster %dms".formatted(event.getFailoverTimeMillis());
            case FEATURE_LEVEL -> "feature-level cluster " + Integer.toUnsignedString(event.getFeatureLevel());
            case LOAD_BALANCER ->
                "lb %s %s"
                        .formatted(
                                event.getLoadBalancer().getLoadBalancer().getName(),
                                kindName(event.getLoadBalancer().getKind()));
            case PREFIX_LIST ->
                "prefix-list %s %s"
                        .formatted(
                                event.getPrefixList().getPrefixList().getName(),
                                kindName(event.getPrefixList().getKind()));
            case TIMERS -> timers(event.getTimers(), entry.getAppliedMillis());
            case EVENT_NOT_SET ->
                "unknown - this lbctl does not know the event type: use an lbctl of the same version as the node";
        };
    }

    private static String timers(TimedMember timed, long nowMillis) {
        List<String> phrases = TimersText.describe(TimersText.withTimeLeft(timed.getTimers(), nowMillis));
        return "timers %s/%s %s"
                .formatted(
                        timed.getPool(),
                        timed.getMember(),
                        phrases.isEmpty() ? "no timers are pending" : String.join("; ", phrases));
    }

    private static String member(Member member, String kind) {
        return "member %s/%s %s: weight %d, %s"
                .formatted(
                        member.getPool(),
                        member.getName(),
                        kind,
                        member.getWeight(),
                        EnumNames.lower(AdminState.class, member.getAdminValue()));
    }

    private static String generation(GenerationEvent generation) {
        return "generation %s %s: %d of %d members, %s"
                .formatted(
                        generation.getPool(),
                        Long.toUnsignedString(generation.getNumber()),
                        generation.getEligible(),
                        generation.getMembers(),
                        generation.getReason());
    }

    private static String kindName(ChangeKind kind) {
        return EnumNames.lower(ChangeKind.class, kind.getNumber());
    }
}
