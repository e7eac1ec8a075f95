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
import java.util.concurrent.locks.LockSupport;
import tools.jackson.databind.JsonNode;

/** Reads and changes the OVSDB configuration of a switch and one of its bridges. Calls block. Not thread-safe. */
public final class BridgeEditor implements AutoCloseable {
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(50);

    private final DatabaseCalls calls;
    private final String bridge;
    private final Duration limit;

    private BridgeEditor(DatabaseCalls calls, String bridge, Duration limit) {
        this.calls = calls;
        this.bridge = bridge;
        this.limit = limit;
    }

    /**
     * Connects to the database.
     *
     * @param socket the OVSDB socket, such as {@code /run/openvswitch/db.sock}
     * @param bridge name of the bridge, which need not exist
     * @param limit timeout of each call
     * @throws IOException if the connection fails
     */
    public static BridgeEditor open(Path socket, String bridge, Duration limit) throws IOException {
        return new BridgeEditor(DatabaseCalls.open(socket, limit), bridge, limit);
    }

    /** Returns the current configuration. */
    public SwitchLayout read() throws IOException {
        JsonNode answers = rows();
        JsonNode whole = answers.path(0).path("rows").path(0);
        Map<String, JsonNode> ports = byId(answers.path(2));
        Map<String, JsonNode> interfaces = byId(answers.path(3));
        Optional<SwitchLayout.Bridge> found = Optional.of(
                        answers.path(1).path("rows").path(0))
                .filter(JsonNode::isObject)
                .map(row -> bridge(row, ports, interfaces));
        return new SwitchLayout(
                Values.text(whole, "ovs_version"),
                Values.map(whole, "other_config"),
                Values.map(whole, "external_ids"),
                found);
    }

    /**
     * Returns the conntrack zones that other bridges have recorded as {@code external_ids:ct-zone-*}, as OVN does, by bridge name.
     * Bridges of another datapath type are left out, because they use another connection tracker.
     */
    public SortedMap<String, SortedSet<Integer>> zonesOfOtherBridges(DatapathType datapath) throws IOException {
        SortedMap<String, SortedSet<Integer>> zones = new TreeMap<>();
        JsonNode answers = calls.transact(new DatabaseOrders().select("Bridge").operations());
        for (JsonNode row : answers.path(0).path("rows")) {
            String name = Values.text(row, "name");
            String type = Values.text(row, "datapath_type");
            if (!name.equals(bridge) && datapath.word().equals(type.isEmpty() ? DatapathType.SYSTEM.word() : type)) {
                Values.map(row, "external_ids").forEach((key, value) -> {
                    if (key.startsWith("ct-zone-") && value.matches("[0-9]{1,5}")) {
                        zones.computeIfAbsent(name, _ -> new TreeSet<>()).add(Integer.valueOf(value));
                    }
                });
            }
        }
        return zones;
    }

    private JsonNode rows() throws IOException {
        return calls.transact(new DatabaseOrders()
                .select(DatabaseOrders.SWITCH)
                .select("Bridge", bridge)
                .select("Port")
                .select("Interface")
                .operations());
    }

    private static Map<String, JsonNode> byId(JsonNode answer) {
        Map<String, JsonNode> rows = new TreeMap<>();
        answer.path("rows").forEach(row -> rows.put(row.path("_uuid").path(1).asString(""), row));
        return rows;
    }

    private static SwitchLayout.Bridge bridge(
            JsonNode row, Map<String, JsonNode> ports, Map<String, JsonNode> interfaces) {
        SortedMap<String, SwitchLayout.Port> found = new TreeMap<>();
        for (String id : Values.references(row, "ports")) {
            Optional.ofNullable(ports.get(id))
                    .ifPresent(port -> found.put(Values.text(port, "name"), port(port, interfaces)));
        }
        return new SwitchLayout.Bridge(
                Values.text(row, "datapath_type"),
                Values.text(row, "fail_mode"),
                Values.map(row, "external_ids"),
                found);
    }

    private static SwitchLayout.Port port(JsonNode port, Map<String, JsonNode> interfaces) {
        Optional<JsonNode> first = Values.references(port, "interfaces").stream()
                .findFirst()
                .flatMap(id -> Optional.ofNullable(interfaces.get(id)));
        return new SwitchLayout.Port(
                first.map(found -> Values.text(found, "error")).orElse(""),
                first.flatMap(found -> Values.number(found, "ofport"))
                        .filter(number -> number > 0)
                        .isPresent(),
                first.map(found -> Values.text(found, "mac")).orElse(""),
                Values.map(port, "external_ids"));
    }

    /**
     * Applies the changes in one transaction and waits until ovs-vswitchd has acted on them.
     *
     * @throws IOException if the database rejects the transaction, or ovs-vswitchd does not apply it in time
     */
    public void change(List<DatabaseChange> changes) throws IOException {
        SortedMap<String, String> ids = ids();
        var orders = new DatabaseOrders();
        changes.forEach(change -> orders.add(bridge, ids, change));
        JsonNode answers = calls.transact(orders.bump().operations());
        long wanted = answers.path(answers.size() - 1)
                .path("rows")
                .path(0)
                .path("next_cfg")
                .asLong(0);
        long start = System.nanoTime();
        while (carriedOut() < wanted) {
            if (System.nanoTime() - start > limit.toNanos()) {
                throw new IOException(
                        "the switch did not apply its new configuration within %d s; is ovs-vswitchd running?"
                                .formatted(limit.toSeconds()));
            }
            LockSupport.parkNanos(BETWEEN_LOOKS.toNanos());
        }
    }

    /** Returns the UUIDs of all ports by name, and the bridge's UUID under the empty name. */
    private SortedMap<String, String> ids() throws IOException {
        JsonNode answers = rows();
        SortedMap<String, String> ids = new TreeMap<>();
        byId(answers.path(2)).forEach((id, port) -> ids.put(Values.text(port, "name"), id));
        byId(answers.path(1)).keySet().forEach(id -> ids.put("", id));
        return ids;
    }

    private long carriedOut() throws IOException {
        return calls.transact(new DatabaseOrders().select(DatabaseOrders.SWITCH).operations())
                .path(0)
                .path("rows")
                .path(0)
                .path("cur_cfg")
                .asLong(0);
    }

    @Override
    public void close() {
        calls.close();
    }
}
