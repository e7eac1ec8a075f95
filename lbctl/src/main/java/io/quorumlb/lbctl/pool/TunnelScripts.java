package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Tunnel;
import io.quorumlb.net.TunnelType;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Protocol;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Builds the scripts that prepare the far end of a pool's tunnel: a Linux member or another cluster.
 *
 * @param sources the outer source addresses, which are the nodes' gateway addresses
 */
record TunnelScripts(String pool, Tunnel tunnel, List<IpAddress> sources) {
    /** Returns the commands for a member, which last until the next reboot. They can be repeated. */
    List<String> member(SortedSet<IpAddress> vips) {
        List<String> commands = new ArrayList<>(createDevice());
        // udev applies sysctl.d to a new interface, which must not happen after our sysctls.
        commands.add("{ udevadm settle --timeout=10 2> /dev/null || true; }");
        commands.addAll(configure(vips));
        return MemberScripts.script(header(), commands);
    }

    /** Returns a script that installs and starts a systemd unit with the same commands. */
    List<String> permanent(SortedSet<IpAddress> vips) {
        List<String> commands = new ArrayList<>(createDevice());
        commands.addAll(configure(vips));
        return MemberScripts.unit(pool, header(), sysctls(vips), commands);
    }

    private List<String> header() {
        return List.of(
                "# Pool %s with a tunnel (%s): run this as root on every member.".formatted(pool, tunnel.describe()),
                "# The server must listen on the VIP or, for TCP only, on all addresses.",
                "# The firewall should admit %s only from %s."
                        .formatted(
                                tunnel.type() == TunnelType.VXLAN ? "UDP port " + Tunnel.VXLAN_PORT : "IP protocol 47",
                                senders()));
    }

    private String senders() {
        return sources.stream().map(IpAddress::toString).collect(Collectors.joining(","));
    }

    /** The loose reverse path filter overrides a strict one for all interfaces, but needs an address on the interface. */
    private List<String> sysctls(SortedSet<IpAddress> vips) {
        List<String> sysctls = new ArrayList<>(MemberScripts.ARP_SYSCTLS);
        sysctls.add("net.ipv4.conf.%s.rp_filter=2".formatted(device()));
        return MemberScripts.hasIpv4(vips) ? sysctls : List.of();
    }

    private String device() {
        return "lb" + tunnel.type().label() + tunnel.key();
    }

    private List<String> createDevice() {
        String kind = switch (tunnel.type()) {
            case VXLAN ->
                "address %s type vxlan id %d dstport %d nolearning"
                        .formatted(Tunnel.MEMBER_MAC, tunnel.key(), Tunnel.VXLAN_PORT);
            case GRE -> "type gre key " + tunnel.key();
        };
        return List.of(
                "sh -c 'test -e /sys/class/net/%1$s || ip link add %1$s %2$s'".formatted(device(), kind),
                "ip link set %s up".formatted(device()));
    }

    private List<String> configure(SortedSet<IpAddress> vips) {
        List<String> commands = new ArrayList<>();
        if (MemberScripts.hasIpv4(vips)) {
            commands.add(MemberScripts.sysctlCommand(sysctls(vips)));
        }
        vips.forEach(vip -> commands.add(
                vip.family() == IpFamily.IPV4
                        ? "ip address replace %s/32 dev %s".formatted(vip, device())
                        : "ip address replace %s/128 dev lo".formatted(vip)));
        return commands;
    }

    /** Returns the lbctl commands with which another cluster accepts the listeners' traffic. */
    List<String> cluster(List<Listener> listeners) {
        List<String> lines = new ArrayList<>(
                List.of(
                        "# Pool %s overflows to another cluster: run this against that cluster, with the names of its own pools."
                                .formatted(pool),
                        "# If it announces the same VIPs, give the first two options to 'lbctl lb set' for its load balancer instead."));
        SortedMap<IpAddress, String> loadBalancers = new TreeMap<>();
        for (Listener listener : listeners) {
            IpAddress vip = IpAddress.parse(listener.getVip());
            String name = listener.getName() + "-overflow";
            if (loadBalancers.putIfAbsent(vip, name) == null) {
                lines.add("lbctl lb create %s %s --overflow-from %s --overflow-type %s --overflow-only"
                        .formatted(name, vip, senders(), tunnel.type().label()));
            }
            lines.add("lbctl listener create %s %s --lb %s --pool %s"
                            .formatted(name, match(vip, listener), loadBalancers.get(vip), listener.getPool())
                    + (listener.getFragments() ? " --fragments on" : ""));
        }
        return lines;
    }

    private static String match(IpAddress vip, Listener listener) {
        String protocol =
                "%s --protocol %s".formatted(vip, EnumNames.lower(Protocol.class, listener.getProtocolValue()));
        if (listener.getProtocol() == Protocol.PROTOCOL_ANY) {
            return protocol;
        }
        String last = listener.getPortLast() > listener.getPort() ? "-" + listener.getPortLast() : "";
        return protocol + " --port " + (listener.getAllPorts() ? "all" : listener.getPort() + last);
    }
}
