package io.quorumlb.node.dns;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Resolves the name of a host that the node connects to. The JVM of a node knows only literals and /etc/hosts. */
public final class HostResolver {

    private HostResolver() {}

    /** Returns the host's addresses, from DNS unless the JVM knows them. */
    public static List<InetAddress> resolve(String host, Duration limit) throws IOException {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException _) {
            return query(
                    new DnsClient(
                            DnsClient.systemServers(Path.of("/etc/resolv.conf")), limit, DnsClient.Need.ANY_RECORD),
                    host);
        }
    }

    /** Returns the addresses of both families, IPv4 first. Fails only if neither has any. */
    static List<InetAddress> query(DnsClient client, String host) throws IOException {
        List<InetAddress> addresses = new ArrayList<>();
        List<IOException> failures = new ArrayList<>();
        for (IpFamily family : List.of(IpFamily.IPV4, IpFamily.IPV6)) {
            try {
                for (IpAddress address : client.addresses(host, family)) {
                    addresses.add(InetAddress.getByAddress(address.bytes()));
                }
            } catch (IOException e) {
                failures.add(e);
            }
        }
        if (addresses.isEmpty() && !failures.isEmpty()) {
            throw new IOException(
                    "cannot resolve %s: %s".formatted(host, failures.getFirst().getMessage()), failures.getFirst());
        }
        return addresses;
    }
}
