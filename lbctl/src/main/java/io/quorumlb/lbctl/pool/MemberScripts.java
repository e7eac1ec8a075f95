package io.quorumlb.lbctl.pool;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the shell scripts that prepare a Linux member for each forwarding mode. */
final class MemberScripts {
    static final List<String> ARP_SYSCTLS =
            List.of("net.ipv4.conf.all.arp_ignore=1", "net.ipv4.conf.all.arp_announce=2");

    private MemberScripts() {}

    /** Returns the commands for direct server return, which last until the next reboot. */
    static List<String> direct(String pool, SortedSet<IpAddress> vips) {
        return script(directHeader(pool, vips), directCommands(vips));
    }

    /** Returns a script that runs commands until one fails. */
    static List<String> script(List<String> header, List<String> commands) {
        List<String> lines = new ArrayList<>(header);
        // Chained, so that no address is added after a failed sysctl. 'set -e' would end an interactive shell.
        lines.addAll(String.join(" &&\n", commands).lines().toList());
        lines.add("# This lasts until the next reboot. For a permanent setup, repeat the command with --permanent.");
        return lines;
    }

    /** Returns a script that installs and starts a systemd unit with the commands for direct server return. */
    static List<String> directPermanent(String pool, SortedSet<IpAddress> vips) {
        return unit(pool, directHeader(pool, vips), hasIpv4(vips) ? ARP_SYSCTLS : List.of(), directCommands(vips));
    }

    /** Returns the command that sets sysctls, each given as {@code KEY=VALUE}. */
    static String sysctlCommand(List<String> sysctls) {
        return "sysctl -w " + String.join(" ", sysctls);
    }

    /**
     * Returns a script that installs and starts a systemd unit with the commands.
     *
     * @param sysctls the sysctls that the commands set. systemd applies sysctl.d again for each new interface and after
     *     package upgrades, so they also go into a file there: its keys win over wildcards, and its name sorts last
     */
    static List<String> unit(String pool, List<String> header, List<String> sysctls, List<String> commands) {
        String unit = "quorumlb-member-%s.service".formatted(pool);
        List<String> lines = new ArrayList<>(header);
        if (!sysctls.isEmpty()) {
            lines.add("mkdir -p /etc/sysctl.d");
            lines.add("cat > /etc/sysctl.d/zz-quorumlb-member-%s.conf <<'END'".formatted(pool));
            // The minus sign ignores an interface that does not exist yet.
            sysctls.forEach(sysctl -> lines.add("-" + sysctl));
            lines.add("END");
        }
        lines.addAll(List.of(
                "cat > /etc/systemd/system/%s <<'END'".formatted(unit),
                "[Unit]",
                "Description=VIPs of quorumlb pool " + pool,
                "After=systemd-sysctl.service",
                "Before=network.target",
                "",
                "[Service]",
                "Type=oneshot",
                "RemainAfterExit=yes"));
        commands.forEach(command -> lines.add("ExecStart=" + command));
        lines.addAll(List.of(
                "",
                "[Install]",
                "WantedBy=multi-user.target",
                "END",
                "systemctl daemon-reload &&",
                "systemctl enable %s &&".formatted(unit),
                "systemctl restart " + unit));
        return lines;
    }

    private static List<String> directHeader(String pool, SortedSet<IpAddress> vips) {
        List<String> lines = new ArrayList<>(List.of(
                "# Pool %s with direct server return: run this as root on every member that is not a node."
                        .formatted(pool),
                "# The server must listen on the VIP or, for TCP only, on all addresses."));
        if (hasIpv4(vips)) {
            lines.add("# The sysctls come first: without them the member answers ARP and takes the VIP's traffic.");
        }
        return lines;
    }

    /** IPv6 needs no sysctl: Linux answers solicitations only for addresses of the receiving interface. */
    private static List<String> directCommands(SortedSet<IpAddress> vips) {
        return Stream.concat(
                        hasIpv4(vips) ? Stream.of(sysctlCommand(ARP_SYSCTLS)) : Stream.empty(),
                        vips.stream()
                                .map(vip -> "ip address replace %s/%d dev lo"
                                        .formatted(vip, vip.bytes().length * Byte.SIZE)))
                .toList();
    }

    static boolean hasIpv4(SortedSet<IpAddress> vips) {
        return vips.stream().anyMatch(vip -> vip.family() == IpFamily.IPV4);
    }

    /** Returns only comments: members need no change, but a firewall must admit the source addresses. */
    static List<String> sourceNat(String pool, List<Segment> segments) {
        List<String> lines = new ArrayList<>(List.of(
                "# Pool %s with source NAT: members need no change.".formatted(pool),
                "# Health checks come from the nodes' own addresses, and client connections from:"));
        for (Segment segment : segments) {
            Stream.concat(segment.getGatewaysList().stream(), segment.getSourceAddressesList().stream())
                    .forEach(source -> lines.add("#   %s (node %s, segment %s)"
                            .formatted(source.getAddress(), source.getNode(), segment.getName())));
        }
        return lines;
    }

    /** Returns the routes as comments, because only the operator knows the client networks. */
    static List<String> nat(String pool, List<Segment> segments) {
        List<String> lines = new ArrayList<>(List.of(
                "# Pool %s with NAT: members must route their replies through the nodes.".formatted(pool),
                "# Replace CLIENTS with each client network, or with 'default' if the member has other routes for",
                "# SSH, DNS and updates: the nodes forward nothing but replies."));
        for (Segment segment : segments) {
            lines.add("# In segment %s:".formatted(segment.getName()));
            if (segment.getGatewaysCount() == 0) {
                lines.add("#   no gateway yet: add them with 'lbctl segment set %s --gateway NODE=ADDRESS'"
                        .formatted(segment.getName()));
            }
            segment.getGatewaysList().stream()
                    .map(Gateway::getAddress)
                    .collect(Collectors.groupingBy(
                            address -> address.contains(":") ? "ip -6" : "ip",
                            TreeMap::new,
                            Collectors.mapping(address -> "nexthop via " + address, Collectors.joining(" "))))
                    .forEach((ip, hops) -> lines.add("#   %s route replace CLIENTS %s".formatted(ip, hops)));
        }
        return lines;
    }
}
