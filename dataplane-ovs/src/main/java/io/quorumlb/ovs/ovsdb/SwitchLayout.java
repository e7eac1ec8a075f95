package io.quorumlb.ovs.ovsdb;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The OVSDB configuration of a switch and one of its bridges, including the {@code external_ids} that its creator
 * recorded.
 *
 * @param version Open vSwitch version as recorded at startup; empty if it is not set
 * @param settings global {@code other_config}
 * @param externalIds global {@code external_ids}
 * @param bridge empty if the bridge does not exist
 */
public record SwitchLayout(
        String version,
        SortedMap<String, String> settings,
        SortedMap<String, String> externalIds,
        Optional<Bridge> bridge) {
    public SwitchLayout {
        settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
        externalIds = Collections.unmodifiableSortedMap(new TreeMap<>(externalIds));
    }

    /**
     * The bridge.
     *
     * @param datapathType such as {@code netdev}
     * @param failMode such as {@code secure}; empty if it is not set
     * @param settings the bridge's {@code other_config}
     * @param externalIds the bridge's {@code external_ids}
     * @param ports ports by name, including the bridge's local port
     */
    public record Bridge(
            String datapathType,
            String failMode,
            SortedMap<String, String> settings,
            SortedMap<String, String> externalIds,
            SortedMap<String, Port> ports) {
        public Bridge {
            settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
            externalIds = Collections.unmodifiableSortedMap(new TreeMap<>(externalIds));
            ports = Collections.unmodifiableSortedMap(new TreeMap<>(ports));
        }
    }

    /**
     * A port with one interface.
     *
     * @param error the reason why the switch could not attach the interface; empty if it succeeded or has not tried yet
     * @param attached true if the interface has an OpenFlow port
     * @param mac the configured MAC address; empty if it is not set
     * @param externalIds the port's {@code external_ids}
     */
    public record Port(String error, boolean attached, String mac, SortedMap<String, String> externalIds) {
        public Port {
            externalIds = Collections.unmodifiableSortedMap(new TreeMap<>(externalIds));
        }
    }

    /** Returns the bridge's port with this name, if any. */
    public Optional<Port> port(String name) {
        return bridge.flatMap(found -> Optional.ofNullable(found.ports().get(name)));
    }
}
