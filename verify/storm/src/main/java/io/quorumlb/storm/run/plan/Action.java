package io.quorumlb.storm.run.plan;

import io.quorumlb.storm.history.Disruption.Kind;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** A fault or node operation that a storm draws. A new script in {@code chaos/} needs a constant here. */
public enum Action {
    KILL_MEMBER("kill-member", Kind.KILL_MEMBER, Targets.MEMBER, Timing.HELD, Part.PROCESSES),
    MASS_FAILURE("mass-failure", Kind.KILL_MEMBER, Targets.MEMBERS, Timing.HELD, Part.PROCESSES),
    FLAP_MEMBER("flap-member", Kind.FLAP_MEMBER, Targets.MEMBER, Timing.HELD, Part.PROCESSES),
    PAUSE_MEMBER("pause-member", Kind.PAUSE_MEMBER, Targets.MEMBER, Timing.HELD, Part.ofContainer()),
    HANG_MEMBER("hang-member", Kind.HANG_MEMBER, Targets.MEMBER, Timing.HELD, Part.PROCESSES),
    LIMIT_MEMBER("limit-member", Kind.LIMIT_MEMBER, Targets.MEMBER, Timing.HELD, Part.SYN_FILTER),
    UNPLUG_MEMBER("unplug-member", Kind.UNPLUG_MEMBER, Targets.MEMBER, Timing.HELD, Part.LINK),
    CHANGE_MAC("change-mac", Kind.CHANGE_MAC, Targets.MEMBER, Timing.HELD, Part.MAC),
    SLOW_MEMBER_LINK("slow-link", Kind.SLOW_MEMBER_LINK, Targets.MEMBER, Timing.HELD, Part.LINK),
    SLOW_NODE_LINK("slow-link", Kind.SLOW_NODE_LINK, Targets.NODE, Timing.HELD, Part.LINK),
    BLIND_OBSERVER("blind-observer", Kind.BLIND_OBSERVER, Targets.NODES, Timing.HELD, Part.PROBE_FILTER),
    CUT_GOSSIP("cut-gossip", Kind.CUT_GOSSIP, Targets.NODE_PAIR, Timing.HELD, Part.GOSSIP_FILTER),
    FILL_DISK("fill-disk", Kind.FILL_DISK, Targets.NODE, Timing.RESTARTS, EnumSet.of(Part.PROCESSES, Part.DISK)),
    SLOW_DISK("slow-disk", Kind.SLOW_DISK, Targets.NODE, Timing.HELD, Part.DISK),
    KILL_CONTROLLER("kill-controller", Kind.KILL_CONTROLLER, Targets.NODE, Timing.INSTANT, Part.PROCESSES),
    PARTITION_CONTROL("partition", Kind.PARTITION_CONTROL, Targets.NODE, Timing.HELD, Part.PARTITION_FILTER),
    PARTITION_LOG("partition", Kind.PARTITION_LOG, Targets.NODE, Timing.HELD, Part.PARTITION_FILTER),
    PARTITION_CLIENT("partition", Kind.PARTITION_CLIENT, Targets.NODE, Timing.HELD, Part.PARTITION_FILTER),
    PAUSE_NODE("pause-node", Kind.PAUSE_NODE, Targets.NODE, Timing.HELD, Part.ofContainer()),
    UNPLUG_NODE("unplug-node", Kind.UNPLUG_NODE, Targets.NODE, Timing.HELD, Part.LINK),
    /** The history has it as an unplugged node and unplugged members, which is what the other racks see. */
    CUT_RACK("cut-rack", Kind.UNPLUG_NODE, Targets.RACK, Timing.HELD, Part.LINK),
    RESTART_OVS("restart-ovs", Kind.RESTART_OVS, Targets.NODE, Timing.INSTANT, Part.PROCESSES),
    TAMPER_FLOW("tamper-flow", Kind.TAMPER_FLOW, Targets.NODE, Timing.HELD, Part.PROCESSES),
    WIPE_FLOWS("wipe-flows", Kind.WIPE_FLOWS, Targets.NODE, Timing.INSTANT, Part.PROCESSES),
    DROP_BGP("drop-bgp", Kind.BGP_LOSS, Targets.NODES, Timing.HELD, Part.BGP_SESSIONS),
    STEP_CLOCK("step-clock", Kind.CLOCK_STEP, Targets.NODE, Timing.RESTARTS, EnumSet.of(Part.PROCESSES, Part.TIME)),
    MAINTENANCE("", Kind.MAINTENANCE, Targets.NODE, Timing.HELD, Part.ROLE),
    REBOOT_NODE("reboot-node", Kind.REBOOT_NODE, Targets.NODE, Timing.RESTARTS, EnumSet.of(Part.PROCESSES, Part.ROLE)),
    REMOVE_AND_ADD_NODE("", Kind.REMOVE_NODE, Targets.NODE, Timing.RESTARTS, Part.ofMembership()),
    REPLACE_NODE("", Kind.REPLACE_NODE, Targets.NODE, Timing.RESTARTS, Part.ofMembership()),
    TRANSFER_LEADERSHIP("", Kind.TRANSFER_LEADERSHIP, Targets.NODE, Timing.INSTANT, Set.of()),
    RENEW_CERTIFICATE("", Kind.RENEW_CERTIFICATE, Targets.NODE, Timing.INSTANT, EnumSet.of(Part.KEYS, Part.TIME)),
    BACKUP("", Kind.BACKUP, Targets.NONE, Timing.INSTANT, Set.of());

    /** The hosts that an action applies to. */
    enum Targets {
        NONE,
        MEMBER,
        /** Two to four. */
        MEMBERS,
        NODE,
        NODE_PAIR,
        /** A node, and then the members of its rack. */
        RACK,
        /** One, or in an overlapping round up to three. */
        NODES
    }

    /** How an action takes its time. */
    enum Timing {
        /** It has no length; the cluster recovers by itself. */
        INSTANT(4),
        /** It lasts for a drawn length. */
        HELD(1),
        /** It lasts for a drawn length, and also waits for a controller to start. */
        RESTARTS(15);

        /** The estimated time besides the drawn length. */
        final int extraSeconds;

        Timing(int extraSeconds) {
            this.extraSeconds = extraSeconds;
        }
    }

    private final String script;
    private final Kind kind;
    final Targets targets;
    final Timing timing;

    @SuppressWarnings("ImmutableEnumChecker") // an unmodifiable copy
    final Set<Part> parts;

    Action(String script, Kind kind, Targets targets, Timing timing, Part part) {
        this(script, kind, targets, timing, Set.of(part));
    }

    Action(String script, Kind kind, Targets targets, Timing timing, Set<Part> parts) {
        this.script = script;
        this.kind = kind;
        this.targets = targets;
        this.timing = timing;
        this.parts = Set.copyOf(parts);
    }

    /** Returns the name of the fault's script in {@code chaos/}; empty for an operation through the API. */
    public Optional<String> script() {
        return script.isEmpty() ? Optional.empty() : Optional.of(script);
    }

    /** Returns the kind under which the history records the action. */
    public Kind kind() {
        return kind;
    }

    String label() {
        return script().orElse(name().toLowerCase(Locale.ROOT).replace('_', '-'));
    }

    boolean appliesTo(Layout layout) {
        return switch (this) {
            case DROP_BGP -> layout.hasBgp();
            case CUT_RACK -> layout == Layout.ROUTED;
            case PARTITION_CLIENT -> layout != Layout.ROUTED; // A node has one router for clients and peers.
            default -> true;
        };
    }

    /** Returns true if the action does not apply to a witness. */
    boolean needsForwarder() {
        return this == RESTART_OVS
                || this == TAMPER_FLOW
                || this == WIPE_FLOWS
                || this == PARTITION_CLIENT
                || this == TRANSFER_LEADERSHIP;
    }

    /** Returns true if the cluster must serve all clients however long the action lasts. */
    boolean canLast() {
        return switch (this) {
            case KILL_MEMBER,
                    UNPLUG_MEMBER,
                    BLIND_OBSERVER,
                    CUT_GOSSIP,
                    FILL_DISK,
                    SLOW_DISK,
                    PARTITION_CONTROL,
                    PARTITION_LOG,
                    PARTITION_CLIENT,
                    PAUSE_NODE,
                    UNPLUG_NODE,
                    CUT_RACK,
                    DROP_BGP,
                    MAINTENANCE,
                    REBOOT_NODE -> true;
            default -> false;
        };
    }

    /** Returns true if the action can affect traffic, and so deserves a round of its own. */
    boolean affectsTraffic() {
        return kind.isFault() || parts.contains(Part.ROLE);
    }
}
