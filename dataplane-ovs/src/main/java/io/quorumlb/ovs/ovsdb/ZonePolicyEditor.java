package io.quorumlb.ovs.ovsdb;

import io.quorumlb.ovs.flow.DatapathType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and changes the timeout policies of one datapath's conntrack zones: the OVSDB tables {@code
 * Datapath}, {@code CT_Zone} and {@code CT_Timeout_Policy}. It marks the rows that it creates, and keeps the other
 * columns of a zone, such as an operator's limit. Calls block. Not thread-safe.
 */
public final class ZonePolicyEditor implements AutoCloseable {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final String DATAPATH = "Datapath";
    private static final String ZONE = "CT_Zone";
    private static final String POLICY = "CT_Timeout_Policy";
    private static final String ZONES = "ct_zones";
    private static final String TIMEOUT_POLICY = "timeout_policy";
    private static final String EXTERNAL_IDS = "external_ids";
    private static final String MARK = "quorumlb-created";

    private final OvsdbTransactor client;
    private final String type;

    /**
     * The timeout policy of a zone.
     *
     * @param timeouts seconds by connection state
     * @param own false if another program or an operator created it
     */
    public record Policy(SortedMap<String, Integer> timeouts, boolean own) {}

    /** The UUID of the datapath, if it has a row; the rows of its zones by zone; and all policies by UUID. */
    private record Rows(Optional<String> datapath, Map<Integer, JsonNode> zones, Map<String, JsonNode> policies) {}

    private ZonePolicyEditor(OvsdbTransactor client, DatapathType datapath) {
        this.client = client;
        type = datapath.ovsName();
    }

    /**
     * Connects to the database.
     *
     * @param timeout timeout of each call
     */
    public static ZonePolicyEditor open(Path socket, DatapathType datapath, Duration timeout) throws IOException {
        return new ZonePolicyEditor(OvsdbTransactor.open(socket, timeout), datapath);
    }

    /** Returns the policy of each zone that has one. */
    public SortedMap<Integer, Policy> read() throws IOException {
        Rows rows = rows();
        SortedMap<Integer, Policy> found = new TreeMap<>();
        rows.zones().forEach((zone, row) -> {
            for (String id : OvsdbValues.references(row, TIMEOUT_POLICY)) {
                JsonNode policy = rows.policies().getOrDefault(id, JSON.missingNode());
                SortedMap<String, Integer> timeouts = new TreeMap<>();
                pairs(policy, "timeouts")
                        .forEach(pair -> timeouts.put(
                                pair.path(0).asString(""), pair.path(1).asInt(0)));
                found.put(zone, new Policy(timeouts, isMarked(policy)));
            }
        });
        return found;
    }

    /** Gives the zones a policy, and waits until ovs-vswitchd has acted on it. Empty timeouts mean the defaults. */
    public void set(Collection<Integer> zones, SortedMap<String, Integer> timeouts) throws IOException {
        Rows rows = rows();
        var transaction = new OvsdbTransaction();
        ObjectNode values = marked();
        ArrayNode pairs = values.putArray("timeouts").add("map").addArray();
        timeouts.forEach((state, seconds) -> pairs.addArray().add(state).add(seconds));
        JsonNode policy = transaction.insert(POLICY, values);
        ArrayNode added = JSON.createArrayNode();
        for (int zone : zones) {
            JsonNode row = rows.zones().get(zone);
            if (row == null) {
                added.addArray().add(zone).add(transaction.insert(ZONE, marked().set(TIMEOUT_POLICY, policy)));
            } else {
                transaction.onRow("update", ZONE, id(row)).putObject("row").set(TIMEOUT_POLICY, policy);
            }
        }
        if (rows.datapath().isPresent()) {
            OvsdbTransaction.mutate(
                    transaction.onRow("mutate", DATAPATH, rows.datapath().get()), ZONES, "insert", map(added));
        } else {
            JsonNode datapath = transaction.insert(DATAPATH, marked().set(ZONES, map(added)));
            OvsdbTransaction.mutate(
                    transaction.onAll("mutate", OvsdbTransaction.SWITCH),
                    "datapaths",
                    "insert",
                    map(JSON.createArrayNode()
                            .add(JSON.createArrayNode().add(type).add(datapath))));
        }
        client.apply(transaction);
    }

    /** Removes the zones' policies, and waits until ovs-vswitchd has acted on it. */
    public void remove(Collection<Integer> zones) throws IOException {
        Rows rows = rows();
        var transaction = new OvsdbTransaction();
        for (int zone : zones) {
            JsonNode row = rows.zones().get(zone);
            if (row == null) {
                continue;
            }
            // The column 'limit' exists from Open vSwitch 3.3.
            if (isMarked(row) && !row.path("limit").isNumber()) {
                OvsdbTransaction.mutate(
                        transaction.onRow("mutate", DATAPATH, rows.datapath().orElseThrow()),
                        ZONES,
                        "delete",
                        JSON.getNodeFactory().numberNode(zone));
            } else {
                transaction
                        .onRow("update", ZONE, id(row))
                        .putObject("row")
                        .putArray(TIMEOUT_POLICY)
                        .add("set")
                        .addArray();
            }
        }
        client.apply(transaction);
    }

    private Rows rows() throws IOException {
        JsonNode results = client.transact(new OvsdbTransaction()
                .select(OvsdbTransaction.SWITCH)
                .select(DATAPATH)
                .select(ZONE)
                .select(POLICY)
                .operations());
        Optional<String> datapath = pairs(results.path(0).path("rows").path(0), "datapaths")
                .valueStream()
                .filter(pair -> pair.path(0).asString("").equals(type))
                .map(pair -> pair.path(1).path(1).asString(""))
                .findFirst();
        Map<String, JsonNode> zoneRows = OvsdbValues.byId(results.path(2));
        Map<Integer, JsonNode> zones = new TreeMap<>();
        datapath.map(OvsdbValues.byId(results.path(1))::get)
                .ifPresent(row -> pairs(row, ZONES)
                        .forEach(pair -> zones.put(
                                pair.path(0).asInt(0),
                                zoneRows.getOrDefault(pair.path(1).path(1).asString(""), JSON.missingNode()))));
        return new Rows(datapath, zones, OvsdbValues.byId(results.path(3)));
    }

    private static JsonNode pairs(JsonNode row, String column) {
        return row.path(column).path(1);
    }

    private static ArrayNode map(ArrayNode pairs) {
        return JSON.createArrayNode().add("map").add(pairs);
    }

    private static String id(JsonNode row) {
        return row.path("_uuid").path(1).asString("");
    }

    private static ObjectNode marked() {
        ObjectNode row = JSON.createObjectNode();
        row.putArray(EXTERNAL_IDS).add("map").addArray().addArray().add(MARK).add("true");
        return row;
    }

    private static boolean isMarked(JsonNode row) {
        return OvsdbValues.map(row, EXTERNAL_IDS).containsKey(MARK);
    }

    @Override
    public void close() {
        client.close();
    }
}
