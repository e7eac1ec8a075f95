package io.quorumlb.ovs.ovsdb;

import io.quorumlb.ovs.flow.SwitchDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The monitored OVSDB rows of one connection, by table and UUID. Confined to the connection's event loop. */
final class RowCache {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final int ROWS_MAX = 1 << 14;
    private static final long CHARACTERS_MAX = 1 << 25;
    private static final String SWITCH = "Open_vSwitch";
    private static final String BRIDGE = "Bridge";
    private static final String PORT = "Port";
    private static final String INTERFACE = "Interface";
    private static final String CONTROLLER = "Controller";

    /** The monitored columns, by table. */
    private static final SortedMap<String, List<String>> MONITORED_COLUMNS = new TreeMap<>(Map.of(
            SWITCH, List.of("ovs_version", "other_config"),
            BRIDGE, List.of("name", "datapath_type", "fail_mode", "controller", "ports", "protocols", "other_config"),
            PORT, List.of("interfaces"),
            INTERFACE, List.of("name", "type", "ofport", "error", "link_state", "mac_in_use"),
            CONTROLLER, List.of("target")));

    private final SortedMap<String, SortedMap<String, Row>> tables = new TreeMap<>();

    /** A row and the length of its JSON text, which is an upper bound on the data that it holds. */
    private record Row(JsonNode columns, int characters) {}

    /** Returns the tables and columns of the monitor request (RFC 7047, 4.1.5). */
    static ObjectNode monitorRequest() {
        ObjectNode request = JSON.createObjectNode();
        MONITORED_COLUMNS.forEach((table, columns) -> {
            var names = request.putArray(table).addObject().putArray("columns");
            columns.forEach(names::add);
        });
        return request;
    }

    /**
     * Applies row updates (RFC 7047, 4.1.6).
     *
     * @throws MalformedDatabaseException if the updates are malformed, or the cache would exceed its limits
     */
    void update(JsonNode updates) {
        if (!updates.isObject()) {
            throw new MalformedDatabaseException(
                    "updates must be an object keyed by table, got " + updates.getNodeType());
        }
        for (Map.Entry<String, JsonNode> table : updates.properties()) {
            if (!MONITORED_COLUMNS.containsKey(table.getKey())) {
                throw new MalformedDatabaseException("update for table %s, which is not monitored"
                        .formatted(OvsdbValues.abbreviate(table.getKey())));
            }
            SortedMap<String, Row> rows = tables.computeIfAbsent(table.getKey(), _ -> new TreeMap<>());
            for (Map.Entry<String, JsonNode> change : table.getValue().properties()) {
                JsonNode row = change.getValue().path("new");
                if (row.isObject()) {
                    rows.put(change.getKey(), new Row(row, row.toString().length()));
                } else {
                    rows.remove(change.getKey());
                }
            }
        }
        checkLimits();
    }

    private void checkLimits() {
        int kept = 0;
        long characters = 0;
        for (SortedMap<String, Row> rows : tables.values()) {
            kept += rows.size();
            characters += rows.values().stream().mapToLong(Row::characters).sum();
        }
        if (kept > ROWS_MAX) {
            throw new MalformedDatabaseException("the database has more than " + ROWS_MAX + " rows to monitor");
        }
        if (characters > CHARACTERS_MAX) {
            throw new MalformedDatabaseException("the monitored rows hold more than " + CHARACTERS_MAX + " characters");
        }
    }

    /**
     * Returns the configuration of one bridge.
     *
     * @throws MalformedDatabaseException if a column has a value of the wrong type
     */
    SwitchDatabase view(String bridgeName) {
        Optional<JsonNode> root =
                rows(SWITCH).values().stream().map(Row::columns).findFirst();
        Optional<JsonNode> bridge = rows(BRIDGE).values().stream()
                .map(Row::columns)
                .filter(row -> OvsdbValues.text(row, "name").equals(bridgeName))
                .findFirst();
        SortedMap<String, SwitchDatabase.Port> ports = new TreeMap<>();
        bridge.ifPresent(row ->
                interfaces(bridgeName, row).forEach(found -> ports.put(OvsdbValues.text(found, "name"), port(found))));
        return new SwitchDatabase(
                root.map(row -> OvsdbValues.text(row, "ovs_version")).orElse(""),
                bridge.map(this::bridge),
                ports,
                root.map(row -> OvsdbValues.map(row, "other_config")).orElseGet(TreeMap::new));
    }

    /**
     * An interface belongs to one port and a port to one bridge, so more references than rows means that they repeat.
     */
    private List<JsonNode> interfaces(String bridgeName, JsonNode bridge) {
        List<JsonNode> found = new ArrayList<>();
        for (JsonNode port : referencedRows(bridge, "ports", PORT)) {
            found.addAll(referencedRows(port, "interfaces", INTERFACE));
            if (found.size() > ROWS_MAX) {
                throw new MalformedDatabaseException(
                        "bridge %s refers to more than %d interfaces".formatted(bridgeName, ROWS_MAX));
            }
        }
        return found;
    }

    private SwitchDatabase.Bridge bridge(JsonNode row) {
        return new SwitchDatabase.Bridge(
                OvsdbValues.text(row, "name"),
                OvsdbValues.text(row, "datapath_type"),
                OvsdbValues.text(row, "fail_mode"),
                referencedRows(row, "controller", CONTROLLER).stream()
                        .map(controller -> OvsdbValues.text(controller, "target"))
                        .toList(),
                OvsdbValues.texts(row, "protocols"),
                OvsdbValues.map(row, "other_config"));
    }

    private static SwitchDatabase.Port port(JsonNode row) {
        return new SwitchDatabase.Port(
                OvsdbValues.text(row, "type"),
                OvsdbValues.number(row, "ofport").filter(number -> number > 0),
                OvsdbValues.text(row, "error"),
                OvsdbValues.text(row, "link_state"),
                OvsdbValues.text(row, "mac_in_use"));
    }

    /** Skips dangling references: the next message adds the row or removes the reference. */
    private List<JsonNode> referencedRows(JsonNode row, String column, String table) {
        SortedMap<String, Row> rows = rows(table);
        List<JsonNode> found = new ArrayList<>();
        for (String id : OvsdbValues.references(row, column)) {
            Row target = rows.get(id);
            if (target != null) {
                found.add(target.columns());
            }
        }
        return found;
    }

    private SortedMap<String, Row> rows(String table) {
        return tables.getOrDefault(table, new TreeMap<>());
    }
}
