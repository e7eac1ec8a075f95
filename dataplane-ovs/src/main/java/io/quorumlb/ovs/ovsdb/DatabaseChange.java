package io.quorumlb.ovs.ovsdb;

import io.quorumlb.net.MacAddress;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** An OVSDB change for the bridge that a {@link BridgeEditor} edits. */
public sealed interface DatabaseChange {
    /**
     * Creates the bridge with fail mode secure, OpenFlow 1.5 only, no in-band control and the longest packet-in queue.
     *
     * @param datapathType such as {@code netdev}
     * @param externalIds the bridge's {@code external_ids}
     */
    record AddBridge(String datapathType, SortedMap<String, String> externalIds) implements DatabaseChange {
        public AddBridge {
            externalIds = Collections.unmodifiableSortedMap(new TreeMap<>(externalIds));
        }
    }

    /**
     * Adds IPv6 sources to the prefix tracking of the bridge's flow tables. Without it, one flow that matches a source
     * address gives every IPv6 client a datapath flow of its own. Tables that have a configuration keep it.
     */
    record TrackIpv6Sources() implements DatabaseChange {
        /** Returns true for a version before 3.5, from which Open vSwitch tracks them by default. */
        public static boolean isNeededBy(String version) {
            return version.matches("(2\\.[0-9]+|3\\.[0-4])([^0-9].*)?");
        }
    }

    /** Gives an existing bridge the longest packet-in queue. It keeps its flows and its OpenFlow connections. */
    record LengthenPacketInQueue() implements DatabaseChange {
        /** The maximum. A burst of source NAT connections overflows the default of 100 packet-ins. */
        static final SortedMap<String, String> SETTING =
                Collections.unmodifiableSortedMap(new TreeMap<>(Map.of("controller-queue-size", "512")));

        public static boolean isNeededBy(SwitchLayout.Bridge bridge) {
            return !bridge.settings().entrySet().containsAll(SETTING.entrySet());
        }
    }

    /** Removes the bridge with all its ports. */
    record RemoveBridge() implements DatabaseChange {}

    /**
     * Adds a port with one interface.
     *
     * @param name name of the port and the interface
     * @param type interface type, such as {@code internal}; empty for a host interface
     * @param mac MAC address of an internal interface
     * @param options interface options
     * @param externalIds the port's {@code external_ids}
     */
    record AddPort(
            String name,
            String type,
            Optional<MacAddress> mac,
            SortedMap<String, String> options,
            SortedMap<String, String> externalIds)
            implements DatabaseChange {
        public AddPort {
            options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
            externalIds = Collections.unmodifiableSortedMap(new TreeMap<>(externalIds));
        }
    }

    /** Removes a port from the bridge. */
    record RemovePort(String name) implements DatabaseChange {}

    /** Sets the MAC address of a port's interface. */
    record SetPortMac(String name, MacAddress mac) implements DatabaseChange {}

    /** Sets entries of a port's {@code external_ids} and keeps the others. */
    record SetPortExternalIds(String name, SortedMap<String, String> externalIds) implements DatabaseChange {
        public SetPortExternalIds {
            externalIds = Collections.unmodifiableSortedMap(new TreeMap<>(externalIds));
        }
    }

    /** Removes entries from a port's {@code external_ids}. */
    record RemovePortExternalIds(String name, SortedSet<String> externalIds) implements DatabaseChange {
        public RemovePortExternalIds {
            externalIds = Collections.unmodifiableSortedSet(new TreeSet<>(externalIds));
        }
    }

    /** Sets an entry of the global {@code other_config}. */
    record SetOtherConfig(String name, String value) implements DatabaseChange {}

    /** Removes an entry from the global {@code other_config}. */
    record RemoveOtherConfig(String name) implements DatabaseChange {}

    /** Sets an entry of the global {@code external_ids}. */
    record SetSwitchExternalId(String name, String value) implements DatabaseChange {}

    /** Removes an entry from the global {@code external_ids}. */
    record RemoveSwitchExternalId(String name) implements DatabaseChange {}

    /** Records the running Open vSwitch version. */
    record SetVersion(String version) implements DatabaseChange {}
}
