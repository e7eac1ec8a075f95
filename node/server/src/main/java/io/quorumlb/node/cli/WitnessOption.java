package io.quorumlb.node.cli;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.config.ConfigurationTemplate;
import io.quorumlb.node.config.ValueParsers;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The value of {@code lbnode init --witness}. */
record WitnessOption(NodeId id, Ipv4Address address) {
    static final String FLAG = "--witness";
    private static final String DEFAULT_ID = "witness";

    /** Parses {@code [ID=]ADDRESS}. */
    static WitnessOption parse(String text) {
        int sign = text.indexOf('=');
        try {
            return new WitnessOption(
                    new NodeId(sign < 0 ? DEFAULT_ID : text.substring(0, sign)),
                    ValueParsers.hostAddress(text.substring(sign + 1)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("%s: %s".formatted(FLAG, e.getMessage()), e);
        }
    }

    /**
     * Returns the nodes with the witness added.
     *
     * @throws IllegalArgumentException if they already have its ID or address
     */
    SortedMap<NodeId, Ipv4Address> addTo(Map<NodeId, Ipv4Address> forwarders) {
        if (forwarders.containsKey(id) || forwarders.containsValue(address)) {
            throw new IllegalArgumentException(
                    "%s: %s is in --nodes too; list only the hosts that forward traffic there"
                            .formatted(FLAG, forwarders.containsKey(id) ? id : address));
        }
        SortedMap<NodeId, Ipv4Address> all = new TreeMap<>(forwarders);
        all.put(id, address);
        return all;
    }

    /** Returns a node's file with the witness added. */
    ConfigurationTemplate addTo(ConfigurationTemplate file) {
        return new ConfigurationTemplate(
                file.self(),
                file.cluster(),
                addTo(file.nodes()),
                file.links(),
                file.nextHops(),
                file.access(),
                file.kernelDatapath(),
                new TreeSet<>(List.of(id)),
                file.home(),
                file.bgp());
    }

    /** Prints a warning if a new cluster has too few nodes to survive the loss of one. */
    static void warnIfMissing(int nodes, PrintStream out) {
        if (nodes < 3) {
            out.println("warning: with fewer than three nodes, no VIP fails over when a node is lost"
                    + (nodes == 2
                            ? "; a witness on any third host is enough: 'lbctl node add ID --address ADDRESS --witness'"
                            : ""));
        }
    }
}
