package io.quorumlb.node.cli;

import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Checks by ARP and NDP that the unused addresses are unused, and that the other nodes are hosts on the same link. */
final class AddressCheck {
    private AddressCheck() {}

    /**
     * Runs the check.
     *
     * @param peers addresses that must answer
     * @param standIns nodes that may answer for the unused addresses, as they do for a node that has not joined yet
     * @throws IOException with one line for each problem
     */
    static void require(
            Environment environment,
            FlatLink link,
            Segment segment,
            Collection<IpAddress> unused,
            List<? extends IpAddress> peers,
            List<? extends IpAddress> standIns)
            throws IOException {
        List<IpAddress> routers = segment.networks().stream()
                .flatMap(network -> network.router().stream())
                .toList();
        SortedMap<IpAddress, IpAddress> senders = new TreeMap<>();
        for (Segment.Network network : segment.networks()) {
            IpPrefix prefix = network.prefix();
            Stream.of(unused, peers, standIns, routers)
                    .<IpAddress>flatMap(Collection::stream)
                    .filter(target -> target.family() == prefix.family())
                    .forEach(
                            target -> senders.put(target, link.addressIn(prefix).orElseThrow()));
        }
        SortedMap<IpAddress, MacAddress> answers = environment.control().resolve(link.name(), senders);
        List<IpAddress> local = environment.host().get().addresses();
        List<String> problems = new ArrayList<>();
        for (IpAddress address : unused) {
            MacAddress mac = answers.get(address);
            if (local.contains(address)) {
                problems.add("--unused: %s is an address of this host; choose another".formatted(address));
            } else if (mac != null && standIns.stream().map(answers::get).noneMatch(mac::equals)) {
                boolean proxied = routers.stream().anyMatch(router -> mac.equals(answers.get(router)));
                problems.add("--unused: %s is in use by %s on %s; choose another%s"
                        .formatted(
                                address,
                                mac,
                                link.name(),
                                proxied
                                        ? ". That is the router: if it answers for every address, as in most clouds, this network is not supported"
                                        : ""));
            }
        }
        Map<MacAddress, IpAddress> hosts = new TreeMap<>();
        for (IpAddress peer : peers) {
            MacAddress mac = answers.get(peer);
            if (local.contains(peer)) {
                problems.add("--nodes: %s is this host too; each node needs its own host".formatted(peer));
            } else if (mac == null) {
                problems.add(
                        "--nodes: %s does not answer ARP on %s; check the address, and that the host is up and on the same link or VLAN"
                                .formatted(peer, link.name()));
            } else {
                Optional.ofNullable(hosts.put(mac, peer))
                        .ifPresent(other -> problems.add(
                                "--nodes: %s and %s have the same MAC address, %s; each node needs its own host on this link"
                                        .formatted(other, peer, mac)));
            }
        }
        if (!problems.isEmpty()) {
            throw new IOException("nothing was changed:\n  " + String.join("\n  ", problems));
        }
    }
}
