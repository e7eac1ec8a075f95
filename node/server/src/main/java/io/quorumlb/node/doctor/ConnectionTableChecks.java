package io.quorumlb.node.doctor;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.datapath.ConntrackSysctl;
import io.quorumlb.linux.datapath.ReceiveBuffers;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.ovs.flow.ConntrackTimeouts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Checks the host settings that the connection table depends on. */
final class ConnectionTableChecks {
    private final String node;
    private final List<Condition> findings = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    ConnectionTableChecks(String node) {
        this.node = node;
    }

    List<Condition> findings() {
        return List.copyOf(findings);
    }

    /** Returns the facts that an operator should know, although the node is healthy. */
    List<String> notes() {
        return List.copyOf(notes);
    }

    /** Reports the sysctls that are too low or in the wrong mode, and notes those that the pools' idle timeouts keep raised. */
    void sysctls(SortedMap<ConntrackSysctl, HostReading<Long>> readings, ConntrackTimeouts required) {
        readings.forEach((sysctl, reading) -> {
            long minimum = sysctl.minimum(required.tcp(), required.udp(), required.closedTcp());
            switch (reading) {
                case HostReading.Known<Long>(Long value) -> {
                    if (!sysctl.accepts(value, minimum)) {
                        add(
                                FindingCode.CONNTRACK_SYSCTL,
                                "%s is %d, must be %s%d"
                                        .formatted(sysctl.key(), value, sysctl.isExact() ? "" : "at least ", minimum));
                    } else if (minimum > sysctl.usual()) {
                        notes.add("%s is %d for the whole host, because a pool's idle timeout needs at least %d"
                                .formatted(sysctl.key(), value, minimum));
                    }
                }
                case HostReading.Unknown<Long>(String reason) ->
                    add(FindingCode.NOT_EXAMINED, "could not check %s: %s".formatted(sysctl.key(), reason));
            }
        });
    }

    /** Reports why the userspace datapath lacks the pools' idle timeouts. */
    void zoneTimeouts(String error) {
        add(FindingCode.CONNTRACK_TIMEOUTS, error);
    }

    /** Returns the receive buffer of each port on which the switch has a packet socket, in bytes. */
    static SortedMap<String, Integer> readBuffers(Collection<String> ports) {
        SortedMap<String, Integer> buffers = new TreeMap<>();
        for (String port : ports) {
            try {
                ReceiveBuffers.read(port).ifPresent(bytes -> buffers.put(port, bytes));
            } catch (LinuxException _) {
                // A missing port has its own finding, and a kernel may lack af_packet_diag.
            }
        }
        return buffers;
    }

    /**
     * Reports small receive buffers. A container cannot change them, so it only gets a note.
     *
     * @param sysctl the sysctl root
     */
    void buffers(SortedMap<String, Integer> bytesByPort, Path sysctl) {
        SortedMap<String, Integer> small = new TreeMap<>(bytesByPort);
        small.values().removeIf(bytes -> bytes >= ReceiveBuffers.BYTES_MIN);
        if (small.isEmpty()) {
            return;
        }
        String problem = "the switch's receive buffer on %s is %d bytes, should be at least %d"
                .formatted(String.join(", ", small.keySet()), small.firstEntry().getValue(), ReceiveBuffers.BYTES_MIN);
        if (ReceiveBuffers.ownsDefault(sysctl)) {
            add(FindingCode.RECEIVE_BUFFER_SMALL, problem);
        } else {
            notes.add("%s; raise %s on the container's host and restart the switch"
                    .formatted(problem, ReceiveBuffers.SYSCTL));
        }
    }

    private void add(FindingCode code, String problem) {
        findings.add(Condition.ofNode(node, code, problem));
    }
}
