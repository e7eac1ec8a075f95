package io.quorumlb.node.doctor;

import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.ovs.sourcenat.port.PortShortage;
import io.quorumlb.ovs.sourcenat.port.SourcePortThread;
import io.quorumlb.proto.v1.Examination;
import java.util.Comparator;
import java.util.function.BiConsumer;

/** Finds the members whose source ports are about to run out. */
public final class SourcePortFindings {
    /** The members of a pool usually run short together, and have the same remedy. */
    private static final int REPORTED_MAX = 3;

    private SourcePortFindings() {}

    /** Returns the examination with these findings. */
    public static Examination extend(Examination examination, SourcePortThread.Status status) {
        Examination.Builder extended = examination.toBuilder();
        BiConsumer<FindingCode, String> add = (code, problem) ->
                extended.addFindings(FindingCodec.toWire(Condition.ofNode(examination.getNode(), code, problem)));
        status.failure()
                .ifPresent(
                        reason -> add.accept(FindingCode.NOT_EXAMINED, "could not check the source ports: " + reason));
        status.shortages().stream()
                .sorted(Comparator.comparingDouble(PortShortage::ratio).reversed())
                .limit(REPORTED_MAX)
                .forEach(shortage -> add.accept(FindingCode.SOURCE_PORTS_LOW, describe(shortage)));
        return extended.build();
    }

    private static String describe(PortShortage shortage) {
        return "about %d %% of the %d source ports for member %s were taken in the last hour; %s"
                .formatted(
                        Math.round(100 * shortage.ratio()),
                        shortage.ports(),
                        shortage.destination(),
                        switch (shortage.remedy()) {
                            case NEWER_KERNEL ->
                                "add source addresses, or boot Linux 6.5 or newer, which reuses the ports of closed"
                                        + " connections";
                            case KERNEL_DATAPATH ->
                                "add source addresses, or use the kernel datapath with Linux 6.5 or newer, which reuses"
                                        + " ports sooner";
                            case SHORTER_UDP_TIMEOUT -> "add source addresses, or shorten the pools' UDP idle timeouts";
                            case MORE_MEMBERS -> "add source addresses or members";
                        });
    }
}
