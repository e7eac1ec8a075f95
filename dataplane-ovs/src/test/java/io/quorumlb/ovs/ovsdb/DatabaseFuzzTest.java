package io.quorumlb.ovs.ovsdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.json.JsonObjectDecoder;
import io.quorumlb.ovs.flow.SwitchDatabase;
import io.quorumlb.testing.Captures;
import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Any input from the database either updates rows or closes the connection with a reason. */
class DatabaseFuzzTest extends FuzzTarget {
    private static final List<byte[]> REAL = Captures.texts("ovsdb-3.1.json");

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(
                FuzzCase.of("rows", () -> List.of(REAL.getFirst()), DatabaseFuzzTest::rows)
                        .rejecting(JacksonException.class)
                        .rejecting(MalformedDatabaseException.class),
                FuzzCase.of("connection", () -> REAL.subList(1, REAL.size()), DatabaseFuzzTest::connection));
    }

    private static SwitchDatabase rows(byte[] response) {
        var rows = new RowCache();
        rows.update(JsonMapper.shared().readTree(response).path("result"));
        return rows.view("br0");
    }

    /** Delivers the input after the initial rows, and returns the last update unless the connection was closed. */
    private static SwitchDatabase connection(byte[] input) throws Exception {
        List<SwitchDatabase> updates = new ArrayList<>();
        var handler = new DatabaseHandler("br0", Duration.ofHours(1), new DatabaseWatcher(updates::add, _ -> {}));
        var channel = new EmbeddedChannel(new JsonObjectDecoder(4 << 20), handler);
        try {
            channel.writeInbound(Unpooled.copiedBuffer(REAL.getFirst()));
            channel.writeInbound(Unpooled.copiedBuffer(input));
            channel.advanceTimeBy(1, TimeUnit.SECONDS);
            channel.runScheduledPendingTasks();
            channel.checkException();
            assertEquals(channel.isOpen(), handler.failure().isEmpty(), handler::failure);
            return FuzzCase.present(channel.isOpen() ? Optional.of(updates.getLast()) : Optional.empty());
        } finally {
            channel.finishAndReleaseAll();
        }
    }

    private static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Each of a hundred thousand references to a port led to a hundred thousand references to an interface. */
    @Test
    void referencesThatMultiplyAreRefused() {
        String many = "[\"uuid\",\"x\"],".repeat(20_000);
        String set = "[\"set\",[" + many.substring(0, many.length() - 1) + "]]";
        var rows = new RowCache();
        rows.update(json("""
            {"Bridge":{"b":{"new":{"name":"br0","datapath_type":"","fail_mode":[\"set\",[]],"controller":["set",[]],"ports":%s}}},
             "Port":{"x":{"new":{"interfaces":%s}}},
             "Interface":{"x":{"new":{"name":"p","type":"","ofport":1,"error":"","link_state":"up","mac_in_use":""}}}}
            """.formatted(set, set)));
        var refused = assertThrows(MalformedDatabaseException.class, () -> rows.view("br0"));
        assertEquals("bridge br0 refers to more than 16384 interfaces", refused.getMessage());
    }

    /** Tables that nobody asked for were kept by name, without a limit. */
    @Test
    void unrequestedTablesAreRejected() {
        var refused = assertThrows(
                MalformedDatabaseException.class,
                () -> new RowCache().update(json("{\"Mirror\":{\"m\":{\"new\":{}}}}")));
        assertEquals("update for table Mirror, which is not monitored", refused.getMessage());
    }

    /** Few rows can be large: sixteen thousand of four megabytes each were allowed. */
    @Test
    void rowsThatAreTooLargeTogetherAreRefused() {
        var rows = new RowCache();
        String value = "x".repeat(1 << 20);
        var refused = assertThrows(MalformedDatabaseException.class, () -> {
            for (int row = 0; row < 100; row++) {
                rows.update(json("{\"Port\":{\"p%d\":{\"new\":{\"interfaces\":\"%s\"}}}}".formatted(row, value)));
            }
        });
        assertEquals("the monitored rows hold more than 33554432 characters", refused.getMessage());
    }
}
