package io.quorumlb.service;

import static io.quorumlb.proto.v1.StatusSeverity.STATUS_SEVERITY_ERROR;
import static io.quorumlb.proto.v1.StatusSeverity.STATUS_SEVERITY_GOOD;
import static io.quorumlb.proto.v1.StatusSeverity.STATUS_SEVERITY_NEUTRAL;
import static io.quorumlb.proto.v1.StatusSeverity.STATUS_SEVERITY_WARNING;

import io.quorumlb.proto.v1.NodeReport;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.Redundancy;
import io.quorumlb.proto.v1.StatusSeverity;
import io.quorumlb.proto.v1.StatusText;
import io.quorumlb.proto.v1.Vip;
import io.quorumlb.proto.v1.VipState;
import java.util.Locale;
import java.util.stream.Collectors;

/** Decides the state texts and severities of nodes and VIPs. The web UI gets them from its node; lbctl calls this class. */
public final class NodeDisplays {
    private NodeDisplays() {}

    /** A node's part in the traffic, according to its latest report. */
    public enum Forwarding {
        MAINTENANCE(STATUS_SEVERITY_WARNING),
        WITNESS(STATUS_SEVERITY_GOOD),
        FORWARDING(STATUS_SEVERITY_GOOD),
        /** Some of its routes are missing. */
        PARTLY_FORWARDING(STATUS_SEVERITY_ERROR),
        /** A new cluster has nothing to forward. */
        IDLE(STATUS_SEVERITY_NEUTRAL),
        NOT_FORWARDING(STATUS_SEVERITY_ERROR);

        private final StatusSeverity severity;

        Forwarding(StatusSeverity severity) {
            this.severity = severity;
        }

        public StatusSeverity severity() {
            return severity;
        }

        /** Takes a node's complete status, not a brief one. */
        public static Forwarding of(NodeStatus node) {
            NodeReport report = node.getReport();
            if (node.hasMaintenance()) {
                return MAINTENANCE;
            }
            if (node.getWitness()) {
                return WITNESS;
            }
            if (report.getAnnounced()) {
                return report.getRoutes().getGapsCount() == 0 ? FORWARDING : PARTLY_FORWARDING;
            }
            return report.getRoutes().getWithoutBgp()
                            && report.getPoolsCount() == 0
                            && report.getDatapath().getConnected()
                    ? IDLE
                    : NOT_FORWARDING;
        }
    }

    /** Returns the state of a node. Its {@code problems} turn a good state into a warning. */
    public static StatusText state(NodeStatus node) {
        if (!node.getReachable() && !node.hasMaintenance()) {
            return text("unreachable", STATUS_SEVERITY_ERROR);
        }
        Forwarding forwarding = Forwarding.of(node);
        return text(
                forwarding.name().toLowerCase(Locale.ROOT).replace('_', ' '),
                node.getProblemsCount() > 0 && forwarding.severity != STATUS_SEVERITY_ERROR
                        ? STATUS_SEVERITY_WARNING
                        : forwarding.severity);
    }

    /** Returns true if no node answers for the VIP although one should, or if a foreign host answers too. */
    public static boolean hasProblem(Vip vip) {
        return vip.getState() == VipState.VIP_STATE_UNANSWERED || vip.getConflictsCount() > 0;
    }

    /** Returns the state of an owned VIP. */
    public static StatusText state(Vip vip) {
        boolean provisional = !vip.getProvisionalHolder().isEmpty();
        StatusSeverity usual = vip.getState() == VipState.VIP_STATE_ANSWERED && !provisional
                ? STATUS_SEVERITY_GOOD
                : STATUS_SEVERITY_WARNING;
        return text(
                provisional
                        ? "provisional (%s)".formatted(vip.getProvisionalHolder())
                        : vip.getState().name().replace("VIP_STATE_", "").toLowerCase(Locale.ROOT),
                hasProblem(vip) ? STATUS_SEVERITY_ERROR : usual);
    }

    /** Returns whether the cluster would survive the loss of a node. */
    public static StatusText state(Redundancy redundancy) {
        return switch (redundancy.getState()) {
            case REDUNDANCY_STATE_REDUNDANT -> text("survives the loss of any one node", STATUS_SEVERITY_GOOD);
            case REDUNDANCY_STATE_AT_RISK ->
                text(
                        redundancy.getRisksList().stream()
                                .map(risk -> risk.getNode())
                                .collect(Collectors.joining(" or ", "would not survive the loss of ", "")),
                        STATUS_SEVERITY_WARNING);
            case REDUNDANCY_STATE_UNKNOWN, REDUNDANCY_STATE_UNSPECIFIED, UNRECOGNIZED ->
                text("redundancy unknown", STATUS_SEVERITY_NEUTRAL);
        };
    }

    private static StatusText text(String text, StatusSeverity severity) {
        return StatusText.newBuilder().setText(text).setSeverity(severity).build();
    }
}
