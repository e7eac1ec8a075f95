package io.quorumlb.ovs.ovsdb;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A builder for the operations of one OVSDB transaction (RFC 7047, 5.2). Operations run in order, and each sees the
 * effects of the earlier ones.
 */
final class OvsdbTransaction {
    static final String SWITCH = "Open_vSwitch";

    private static final JsonMapper JSON = JsonMapper.shared();
    private static final String BRIDGE = "Bridge";
    private static final String PORT = "Port";
    private static final String INTERFACE = "Interface";
    private static final String EXTERNAL_IDS = "external_ids";
    private static final String OTHER_CONFIG = "other_config";
    private static final String INSERT = "insert";
    private static final String DELETE = "delete";
    private static final int FLOW_TABLES = 254;

    private final ArrayNode operations = JSON.createArrayNode();
    private int names;

    /** Adds a select of all rows of a table. */
    OvsdbTransaction select(String table) {
        var _ = onAll("select", table);
        return this;
    }

    /** Adds a select of the row with a name. */
    OvsdbTransaction select(String table, String name) {
        var _ = on("select", table, name);
        return this;
    }

    /**
     * Increments and reads {@code next_cfg}. ovs-vswitchd copies that value to {@code cur_cfg} once it has applied the
     * transaction.
     */
    OvsdbTransaction incrementNextConfig() {
        mutate(onAll("mutate", SWITCH), "next_cfg", "+=", JSON.getNodeFactory().numberNode(1));
        return select(SWITCH);
    }

    ArrayNode operations() {
        return operations;
    }

    /**
     * Adds a change.
     *
     * @param bridge the name of the bridge
     * @param ids UUIDs of the bridge and its ports, by name
     */
    void add(String bridge, SortedMap<String, String> ids, DatabaseChange change) {
        switch (change) {
            case DatabaseChange.AddBridge added -> addBridge(bridge, added);
            case DatabaseChange.TrackIpv6Sources() -> trackIpv6Sources(bridge);
            case DatabaseChange.LengthenPacketInQueue() -> {
                SortedMap<String, String> setting = DatabaseChange.LengthenPacketInQueue.SETTING;
                mutate(on("mutate", BRIDGE, bridge), OTHER_CONFIG, DELETE, set(setting.keySet()));
                mutate(on("mutate", BRIDGE, bridge), OTHER_CONFIG, INSERT, map(setting));
            }
            case DatabaseChange.RemoveBridge() -> // OVSDB garbage-collects unreferenced rows
                mutate(onAll("mutate", SWITCH), "bridges", DELETE, reference("uuid", ids.getOrDefault("", "")));
            case DatabaseChange.AddPort added -> {
                JsonNode port = insertPort(added);
                mutate(on("mutate", BRIDGE, bridge), "ports", INSERT, port);
            }
            case DatabaseChange.RemovePort(String name) ->
                mutate(on("mutate", BRIDGE, bridge), "ports", DELETE, reference("uuid", ids.getOrDefault(name, "")));
            case DatabaseChange.SetPortMac(String name, var mac) -> {
                var _ = on("update", INTERFACE, name).putObject("row").put("mac", mac.toString());
            }
            case DatabaseChange.SetPortExternalIds(String name, var notes) -> {
                mutate(on("mutate", PORT, name), EXTERNAL_IDS, DELETE, set(notes.keySet()));
                mutate(on("mutate", PORT, name), EXTERNAL_IDS, INSERT, map(notes));
            }
            case DatabaseChange.RemovePortExternalIds(String name, var notes) ->
                mutate(on("mutate", PORT, name), EXTERNAL_IDS, DELETE, set(notes));
            case DatabaseChange.SetOtherConfig(String name, String value) -> put(OTHER_CONFIG, name, value);
            case DatabaseChange.RemoveOtherConfig(String name) ->
                mutate(onAll("mutate", SWITCH), OTHER_CONFIG, DELETE, set(List.of(name)));
            case DatabaseChange.SetSwitchExternalId(String name, String value) -> put(EXTERNAL_IDS, name, value);
            case DatabaseChange.RemoveSwitchExternalId(String name) ->
                mutate(onAll("mutate", SWITCH), EXTERNAL_IDS, DELETE, set(List.of(name)));
            case DatabaseChange.SetVersion(String version) -> {
                var _ = onAll("update", SWITCH).putObject("row").put("ovs_version", version);
            }
        }
    }

    private void addBridge(String name, DatabaseChange.AddBridge added) {
        JsonNode port = insertPort(
                new DatabaseChange.AddPort(name, "internal", Optional.empty(), new TreeMap<>(), new TreeMap<>()));
        ObjectNode row = JSON.createObjectNode()
                .put("name", name)
                .put("datapath_type", added.datapathType())
                .put("fail_mode", "secure")
                .put("protocols", "OpenFlow15");
        row.set("ports", port);
        SortedMap<String, String> settings = new TreeMap<>(DatabaseChange.LengthenPacketInQueue.SETTING);
        settings.put("disable-in-band", "true");
        row.set(OTHER_CONFIG, map(settings));
        row.set(EXTERNAL_IDS, map(added.externalIds()));
        mutate(onAll("mutate", SWITCH), "bridges", INSERT, insert(BRIDGE, row));
    }

    private void trackIpv6Sources(String bridge) {
        // The limit is three fields, and the first two are the default.
        JsonNode configuration = insert(
                "Flow_Table", JSON.createObjectNode().set("prefixes", set(List.of("ip_dst", "ip_src", "ipv6_src"))));
        ArrayNode tables = JSON.createArrayNode().add("map");
        ArrayNode pairs = tables.addArray();
        for (int table = 0; table < FLOW_TABLES; table++) {
            pairs.addArray().add(table).add(configuration);
        }
        mutate(on("mutate", BRIDGE, bridge), "flow_tables", INSERT, tables);
    }

    private JsonNode insertPort(DatabaseChange.AddPort port) {
        ObjectNode device = JSON.createObjectNode().put("name", port.name()).put("type", port.type());
        port.mac().ifPresent(mac -> device.put("mac", mac.toString()));
        device.set("options", map(port.options()));
        ObjectNode row = JSON.createObjectNode().put("name", port.name());
        row.set("interfaces", insert(INTERFACE, device));
        row.set(EXTERNAL_IDS, map(port.externalIds()));
        return insert(PORT, row);
    }

    /** Adds an insert and returns a reference to the new row. */
    JsonNode insert(String table, ObjectNode row) {
        String name = "row" + ++names;
        ObjectNode operation =
                operations.addObject().put("op", INSERT).put("table", table).put("uuid-name", name);
        operation.set("row", row);
        return reference("named-uuid", name);
    }

    private void put(String column, String name, String value) {
        mutate(onAll("mutate", SWITCH), column, DELETE, set(List.of(name)));
        mutate(onAll("mutate", SWITCH), column, INSERT, map(new TreeMap<>(Map.of(name, value))));
    }

    /** Adds an operation on all rows of a table. */
    ObjectNode onAll(String operation, String table) {
        ObjectNode node = operations.addObject().put("op", operation).put("table", table);
        node.putArray("where");
        return node;
    }

    private ObjectNode on(String operation, String table, String name) {
        ObjectNode node = onAll(operation, table);
        node.withArray("where").addArray().add("name").add("==").add(name);
        return node;
    }

    /** Adds an operation on the row with a UUID. */
    ObjectNode onRow(String operation, String table, String id) {
        ObjectNode node = onAll(operation, table);
        node.withArray("where").addArray().add("_uuid").add("==").add(reference("uuid", id));
        return node;
    }

    /** Sets the mutation of a {@code mutate} operation. */
    static void mutate(ObjectNode operation, String column, String mutator, JsonNode value) {
        operation.putArray("mutations").addArray().add(column).add(mutator).add(value);
    }

    private static ArrayNode reference(String kind, String id) {
        return JSON.createArrayNode().add(kind).add(id);
    }

    private static ArrayNode set(Collection<String> atoms) {
        ArrayNode set = JSON.createArrayNode().add("set");
        ArrayNode all = set.addArray();
        atoms.forEach(all::add);
        return set;
    }

    private static ArrayNode map(SortedMap<String, String> pairs) {
        ArrayNode map = JSON.createArrayNode().add("map");
        ArrayNode all = map.addArray();
        pairs.forEach((name, value) -> all.addArray().add(name).add(value));
        return map;
    }
}
