package io.quorumlb.ovs.install;

import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.unixctl.UnixControl;
import io.quorumlb.ovs.unixctl.UnixControlException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The datapath type of a bridge and the types of its ports, as Open vSwitch names them.
 *
 * @param datapath datapath type, such as {@code netdev}; empty if the switch has no such bridge
 * @param ports type of each port, such as {@code system} or {@code afxdp}, by port name
 */
public record BridgeTypes(String datapath, SortedMap<String, String> ports) {
    private static final Pattern DATAPATH = Pattern.compile("(\\w+)@\\S+:.*");
    private static final Pattern BRIDGE = Pattern.compile("  (\\S+):");
    private static final Pattern PORT = Pattern.compile("    (\\S+) \\S+: \\((\\w+).*");

    public BridgeTypes {
        ports = Collections.unmodifiableSortedMap(new TreeMap<>(ports));
    }

    /**
     * Queries the switch.
     *
     * @throws DatapathException if the switch does not respond
     */
    public static BridgeTypes read(OvsBridge bridge) throws DatapathException {
        try (var control = UnixControl.open(bridge.controlSocket(), bridge.timeout())) {
            return parse(control.call("dpif/show"), bridge.name());
        } catch (UnixControlException failed) {
            throw new DatapathException(
                    DatapathException.Outcome.UNREACHABLE,
                    "cannot read the datapath and port types of bridge " + bridge.name() + ": " + failed.getMessage(),
                    failed);
        }
    }

    /** Parses the output of {@code dpif/show}. */
    static BridgeTypes parse(String output, String bridge) {
        String datapath = "";
        String currentBridge = "";
        String found = "";
        var ports = new TreeMap<String, String>();
        for (String line : output.lines().toList()) {
            Matcher header = DATAPATH.matcher(line);
            Matcher name = BRIDGE.matcher(line);
            Matcher port = PORT.matcher(line);
            if (header.matches()) {
                datapath = header.group(1);
            } else if (name.matches()) {
                currentBridge = name.group(1);
                found = currentBridge.equals(bridge) ? datapath : found;
            } else if (port.matches() && currentBridge.equals(bridge)) {
                ports.put(port.group(1), port.group(2));
            }
        }
        return new BridgeTypes(found, ports);
    }

    /**
     * Returns a message with a remedy for each difference from the configuration; empty if there is none.
     *
     * @param networks the network-facing ports; others, such as the node's internal ports, may have any type
     */
    public List<String> differences(DatapathType expected, PortType type, Collection<String> networks) {
        if (datapath.isEmpty()) {
            return List.of("the bridge does not exist");
        }
        var differences = new ArrayList<String>();
        if (!datapath.equals(expected.ovsName())) {
            differences.add(
                    "datapath type is %s, expected %s; set the bridge's datapath_type=%s or change dataplane.datapathType"
                            .formatted(datapath, expected.ovsName(), expected.ovsName()));
        }
        for (String port : networks) {
            String found = ports.getOrDefault(port, "");
            if (found.isEmpty()) {
                differences.add("port %s is not in the datapath; 'ovs-vsctl get interface %s error' shows the reason"
                        .formatted(port, port));
            } else if (!found.equals(type.ovsName())) {
                differences.add(
                        "port %s has type %s, expected %s; set the interface's type=%s or change dataplane.portType"
                                .formatted(port, found, type.ovsName(), type.ovsName()));
            }
        }
        return Collections.unmodifiableList(differences);
    }
}
