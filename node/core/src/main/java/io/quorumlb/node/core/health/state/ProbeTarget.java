package io.quorumlb.node.core.health.state;

import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.ProbeNetwork;
import java.time.Duration;
import java.util.List;

/**
 * One probe to send.
 *
 * @param memberId the member
 * @param number the probe's sequence number for this member; results count in this order
 * @param key the member's address and service port
 * @param monitor the check to run and its timeout
 * @param source the node's local address in the member's segment
 * @param vips the VIPs to probe instead of the member's address; none for most pools
 * @param checksHost true to also test whether the host responds at all, because the member's probes get no response
 * @param checksPort true if a response that fails the check counts as one only while the service port is open
 * @param furtherPorts the ports that must also accept a TCP connection
 */
public record ProbeTarget(
        int memberId,
        long number,
        MemberKey key,
        HealthMonitor monitor,
        IpAddress source,
        List<Vip> vips,
        boolean checksHost,
        boolean checksPort,
        List<Integer> furtherPorts) {
    public ProbeTarget {
        vips = List.copyOf(vips);
        furtherPorts = List.copyOf(furtherPorts);
    }

    /** Creates a probe without further ports. */
    public ProbeTarget(
            int memberId,
            long number,
            MemberKey key,
            HealthMonitor monitor,
            IpAddress source,
            List<Vip> vips,
            boolean checksHost,
            boolean checksPort) {
        this(memberId, number, key, monitor, source, vips, checksHost, checksPort, List.of());
    }

    /** Creates a probe of the member's own address. */
    public ProbeTarget(int memberId, long number, MemberKey key, HealthMonitor monitor, IpAddress source) {
        this(memberId, number, key, monitor, source, List.of(), false, false);
    }

    /**
     * A VIP on the member.
     *
     * @param address the VIP
     * @param standIn the address on the {@link ProbeNetwork} that the switch translates to the VIP and the member's MAC address
     * @param onTrial true if the member may fail at this VIP while it passes at another
     */
    public record Vip(IpAddress address, IpAddress standIn, boolean onTrial) {}

    /** Returns the probe of one VIP. Its destination is the VIP, which names the server in HTTP requests. */
    public ProbeTarget at(Vip vip) {
        IpAddress host = ProbeNetwork.host(vip.address().family()).address();
        return new ProbeTarget(
                memberId, number, new MemberKey(vip.address(), key.port()), monitor, host, List.of(vip), false, false);
    }

    /** Returns the probe of one of the further ports. */
    public ProbeTarget connectingTo(int port) {
        return new ProbeTarget(memberId, number, key, monitor.connectingTo(port), source, vips, false, false);
    }

    /** Returns the address that the socket connects to: the destination, or its stand-in if it is a VIP. */
    public MemberKey socketAddress() {
        MemberKey destination = destination();
        return vips.stream()
                .filter(vip -> vip.address().equals(key.address()))
                .map(vip -> new MemberKey(vip.standIn(), destination.port()))
                .findFirst()
                .orElse(destination);
    }

    /** Returns the probe's timeout. */
    public Duration timeout() {
        return monitor.timeout();
    }

    /** Returns the member's address with the monitor's port, or with the service port if the monitor has none. */
    public MemberKey destination() {
        return monitor.probeTarget(key);
    }
}
