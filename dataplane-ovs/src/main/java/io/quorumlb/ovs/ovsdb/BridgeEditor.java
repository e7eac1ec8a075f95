package io.quorumlb.ovs.ovsdb;

import io.quorumlb.ovs.flow.DatapathType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/** Reads and changes the OVSDB configuration of a switch and one of its bridges. Calls block. Not thread-safe. */
public final class BridgeEditor implements AutoCloseable {
    private final OvsdbTransactor client;
    private final String bridge;

    private BridgeEditor(OvsdbTransactor client, String bridge) {
        this.client = client;
        this.bridge = bridge;
    }

    /**
     * Connects to the database.
     *
     * @param socket the OVSDB socket, such as {@code /run/openvswitch/db.sock}
     * @param bridge name of the bridge, which need not exist
     * @param timeout timeout of each call
     * @throws IOException if the connection fails
     */
    public static BridgeEditor open(Path socket, String bridge, Duration timeout) throws IOException {
        return new BridgeEditor(OvsdbTransactor.open(socket, timeout), bridge);
    }

    /** Returns the current configuration. */
    public SwitchLayout read() throws IOException {
        JsonNode results = rows();
        JsonNode root = results.path(0).path("rows").path(0);
        Map<String, JsonNode> ports = OvsdbValues.byId(results.path(2));
        Map<String, JsonNode> interfaces = OvsdbValues.byId(results.path(3));
        Optional<SwitchLayout.Bridge> found = Optional.of(
                        results.path(1).path("rows").path(0))
                .filter(JsonNode::isObject)
                .map(row -> bridge(row, ports, interfaces));
        return new SwitchLayout(
                OvsdbValues.text(root, "ovs_version"),
                OvsdbValues.map(root, "other_config"),
                OvsdbValues.map(root, "external_ids"),
                found);
    }

    /**
     * Returns the conntrack zones that other bridges have recorded as {@code external_ids:ct-zone-*}, as OVN does, by
     * bridge name. Bridges of another datapath type are left out, because they use another connection tracker.
     */
    public SortedMap<String, SortedSet<Integer>> zonesOfOtherBridges(DatapathType datapath) throws IOException {
        SortedMap<String, SortedSet<Integer>> zones = new TreeMap<>();
        JsonNode results =
                client.transact(new OvsdbTransaction().select("Bridge").operations());
        for (JsonNode row : results.path(0).path("rows")) {
            String name = OvsdbValues.text(row, "name");
            String type = OvsdbValues.text(row, "datapath_type");
            if (!name.equals(bridge)
                    && datapath.ovsName().equals(type.isEmpty() ? DatapathType.SYSTEM.ovsName() : type)) {
                OvsdbValues.map(row, "external_ids").forEach((key, value) -> {
                    if (key.startsWith("ct-zone-") && value.matches("[0-9]{1,5}")) {
                        zones.computeIfAbsent(name, _ -> new TreeSet<>()).add(Integer.valueOf(value));
                    }
                });
            }
        }
        return zones;
    }

    private JsonNode rows() throws IOException {
        return client.transact(new OvsdbTransaction()
                .select(OvsdbTransaction.SWITCH)
                .select("Bridge", bridge)
                .select("Port")
                .select("Interface")
                .operations());
    }

    private static SwitchLayout.Bridge bridge(
            JsonNode row, Map<String, JsonNode> ports, Map<String, JsonNode> interfaces) {
        SortedMap<String, SwitchLayout.Port> found = new TreeMap<>();
        for (String id : OvsdbValues.references(row, "ports")) {
            Optional.ofNullable(ports.get(id))
                    .ifPresent(port -> found.put(OvsdbValues.text(port, "name"), port(port, interfaces)));
        }
        return new SwitchLayout.Bridge(
                OvsdbValues.text(row, "datapath_type"),
                OvsdbValues.text(row, "fail_mode"),
                OvsdbValues.map(row, "other_config"),
                OvsdbValues.map(row, "external_ids"),
                found);
    }

    private static SwitchLayout.Port port(JsonNode port, Map<String, JsonNode> interfaces) {
        Optional<JsonNode> first = OvsdbValues.references(port, "interfaces").stream()
                .findFirst()
                .flatMap(id -> Optional.ofNullable(interfaces.get(id)));
        return new SwitchLayout.Port(
                first.map(found -> OvsdbValues.text(found, "error")).orElse(""),
                first.flatMap(found -> OvsdbValues.number(found, "ofport"))
                        .filter(number -> number > 0)
                        .isPresent(),
                first.map(found -> OvsdbValues.text(found, "mac")).orElse(""),
                OvsdbValues.map(port, "external_ids"));
    }

    /**
     * Applies the changes in one transaction and waits until ovs-vswitchd has acted on them.
     *
     * @throws IOException if the database rejects the transaction, or ovs-vswitchd does not apply it in time
     */
    public void change(List<DatabaseChange> changes) throws IOException {
        SortedMap<String, String> ids = ids();
        var transaction = new OvsdbTransaction();
        changes.forEach(change -> transaction.add(bridge, ids, change));
        client.apply(transaction);
    }

    /** Returns the UUIDs of all ports by name, and the bridge's UUID under the empty name. */
    private SortedMap<String, String> ids() throws IOException {
        JsonNode results = rows();
        SortedMap<String, String> ids = new TreeMap<>();
        OvsdbValues.byId(results.path(2)).forEach((id, port) -> ids.put(OvsdbValues.text(port, "name"), id));
        OvsdbValues.byId(results.path(1)).keySet().forEach(id -> ids.put("", id));
        return ids;
    }

    @Override
    public void close() {
        client.close();
    }
}
