package io.quorumlb.ovs.ovsdb;

import io.quorumlb.net.MacAddress;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** An OVSDB change for the bridge that a {@link BridgeEditor} edits. */
public sealed interface DatabaseChange {
    /**
     * Creates the bridge with fail mode secure, OpenFlow 1.5 only and in-band control disabled.
     *
     * @param datapathType such as {@code netdev}
     * @param notes the bridge's {@code external_ids}
     */
    record AddBridge(String datapathType, SortedMap<String, String> notes) implements DatabaseChange {
        /** Copies the map. */
        public AddBridge {
            notes = Collections.unmodifiableSortedMap(new TreeMap<>(notes));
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
     * @param notes the port's {@code external_ids}
     */
    record AddPort(
            String name,
            String type,
            Optional<MacAddress> mac,
            SortedMap<String, String> options,
            SortedMap<String, String> notes)
            implements DatabaseChange {
        /** Copies the maps. */
        public AddPort {
            options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
            notes = Collections.unmodifiableSortedMap(new TreeMap<>(notes));
        }
    }

    /** Removes a port from the bridge. */
    record RemovePort(String name) implements DatabaseChange {}

    /** Sets the MAC address of a port's interface. */
    record Readdress(String name, MacAddress mac) implements DatabaseChange {}

    /** Sets entries of a port's {@code external_ids} and keeps the others. */
    record NotePort(String name, SortedMap<String, String> notes) implements DatabaseChange {
        /** Copies the map. */
        public NotePort {
            notes = Collections.unmodifiableSortedMap(new TreeMap<>(notes));
        }
    }

    /** Removes entries from a port's {@code external_ids}. */
    record ForgetPort(String name, SortedSet<String> notes) implements DatabaseChange {
        /** Copies the set. */
        public ForgetPort {
            notes = Collections.unmodifiableSortedSet(new TreeSet<>(notes));
        }
    }

    /** Sets an entry of the global {@code other_config}. */
    record Configure(String name, String value) implements DatabaseChange {}

    /** Removes an entry from the global {@code other_config}. */
    record Unconfigure(String name) implements DatabaseChange {}

    /** Sets an entry of the global {@code external_ids}. */
    record NoteSwitch(String name, String value) implements DatabaseChange {}

    /** Removes an entry from the global {@code external_ids}. */
    record ForgetSwitch(String name) implements DatabaseChange {}

    /** Records the running Open vSwitch version. */
    record Version(String version) implements DatabaseChange {}
}
