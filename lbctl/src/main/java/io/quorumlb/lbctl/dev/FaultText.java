package io.quorumlb.lbctl.dev;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.Fault;
import io.quorumlb.proto.v1.FaultKind;
import java.util.List;
import java.util.Locale;

/** Parses and formats faults: {@code member web/be1}, {@code node n2}, {@code leader}. */
final class FaultText {
    static final String KINDS = "member, pool, node, link or switch";

    private static final String LEADER = "leader";

    private FaultText() {}

    /**
     * Parses a kind and a name, or only a name, whose kind the cluster infers.
     *
     * @throws CommandFailure if the kind is unknown
     */
    static Fault parse(List<String> arguments) {
        String name = arguments.getLast();
        if (arguments.size() == 1) {
            if (isKind(name)) {
                throw new CommandFailure(
                        ExitCode.USAGE, "missing %s name, for example: %s".formatted(name, example(kind(name))));
            }
            return fault(FaultKind.FAULT_KIND_UNSPECIFIED, name);
        }
        return fault(kind(arguments.getFirst()), name);
    }

    private static Fault fault(FaultKind kind, String name) {
        return Fault.newBuilder().setKind(kind).setName(name).build();
    }

    private static boolean isKind(String text) {
        return !text.equals(LEADER)
                && List.of("member", "pool", "node", "frozen", "link", "switch")
                        .contains(text.toLowerCase(Locale.ROOT));
    }

    private static String example(FaultKind kind) {
        return switch (kind) {
            case FAULT_KIND_MEMBER -> "member web/be1";
            case FAULT_KIND_POOL -> "pool web";
            default -> kindName(kind) + " n2, or " + kindName(kind) + " leader";
        };
    }

    private static FaultKind kind(String text) {
        if (!isKind(text)) {
            throw new CommandFailure(ExitCode.USAGE, "unknown fault kind '%s'; expected %s".formatted(text, KINDS));
        }
        return FaultKind.valueOf("FAULT_KIND_" + text.toUpperCase(Locale.ROOT));
    }

    /** Returns the display name of a kind. */
    static String kindName(FaultKind kind) {
        return kind == FaultKind.UNRECOGNIZED
                ? "a fault kind unknown to this lbctl"
                : kind.name().substring("FAULT_KIND_".length()).toLowerCase(Locale.ROOT);
    }

    /** Describes the effect of a fault. */
    static String describe(Fault fault) {
        String observers = fault.getSeenByCount() == 0 ? "" : " from " + String.join(", ", fault.getSeenByList());
        return switch (fault.getKind()) {
            case FAULT_KIND_MEMBER -> "probes of %s%s fail".formatted(fault.getName(), observers);
            case FAULT_KIND_POOL -> "probes of all members of %s%s fail".formatted(fault.getName(), observers);
            case FAULT_KIND_NODE -> "%s is down: its ports refuse connections".formatted(fault.getName());
            case FAULT_KIND_FROZEN ->
                "%s is paused: it accepts connections but does not respond".formatted(fault.getName());
            case FAULT_KIND_LINK -> "%s is partitioned from the other nodes".formatted(fault.getName());
            case FAULT_KIND_SWITCH -> "the switch of %s is not responding".formatted(fault.getName());
            case FAULT_KIND_UNSPECIFIED, UNRECOGNIZED -> kindName(fault.getKind());
        };
    }
}
