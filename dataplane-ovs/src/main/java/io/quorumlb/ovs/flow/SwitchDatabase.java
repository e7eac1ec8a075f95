package io.quorumlb.ovs.flow;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The switch configuration as stored in OVSDB.
 *
 * @param version Open vSwitch version, empty while the database has none
 * @param bridge the node's bridge; empty if the database has no bridge of that name
 * @param ports interfaces of that bridge, by name
 * @param settings global {@code other_config}
 */
public record SwitchDatabase(
        String version, Optional<Bridge> bridge, SortedMap<String, Port> ports, SortedMap<String, String> settings) {
    public SwitchDatabase {
        ports = Collections.unmodifiableSortedMap(new TreeMap<>(ports));
        settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
    }

    /**
     * A row of the Bridge table.
     *
     * @param name bridge name
     * @param datapathType {@code netdev} or {@code system}; empty means {@code system}
     * @param failMode {@code secure} or {@code standalone}; empty means {@code standalone}
     * @param controllers controller targets, sorted
     * @param protocols enabled OpenFlow versions, such as {@code OpenFlow15}; empty for the switch's default
     * @param settings {@code other_config} of the bridge
     */
    public record Bridge(
            String name,
            String datapathType,
            String failMode,
            List<String> controllers,
            SortedSet<String> protocols,
            SortedMap<String, String> settings) {
        /** Sorts the targets, and copies the collections. */
        public Bridge {
            List<String> sorted = new ArrayList<>(controllers);
            Collections.sort(sorted);
            controllers = Collections.unmodifiableList(sorted);
            protocols = Collections.unmodifiableSortedSet(new TreeSet<>(protocols));
            settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
        }
    }

    /**
     * An interface of the bridge.
     *
     * @param type {@code internal}, {@code afxdp} and so on; empty for a system interface
     * @param number OpenFlow port number; empty until the switch has created the port
     * @param error the reason why the switch could not create the port, or empty
     * @param linkState {@code up} or {@code down}; empty if unknown
     * @param mac MAC address in use, or empty
     */
    public record Port(String type, Optional<Integer> number, String error, String linkState, String mac) {}
}
