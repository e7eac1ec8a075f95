package io.quorumlb.linux.nftables;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.testing.Namespace;
import io.quorumlb.testing.Prerequisites;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens real connections through the table. */
@Tag("system")
class TimestampRemovalTest {
    private static final String HAS_TIMESTAMPS = """
            import socket, sys
            address = "127.0.0.1", int(sys.argv[1])
            with socket.create_server(address), socket.create_connection(address) as client:
                print(bool(client.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 8)[5] & 1))
            """;

    private static final String LOSE_EVERY_FIRST_SYN =
            "table ip loss { chain syns { type filter hook input priority 0; tcp flags == syn numgen inc mod 2 == 0 drop; }; }";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyARepeatedSynToASelectedListenerLosesItsTimestamp(boolean savedAndRestored) {
        Prerequisites.program("nft");
        Prerequisites.program("python3");
        IpAddress vip = IpAddress.parse("127.0.0.1");
        var table = new TimestampRemoval(
                new TreeSet<>(List.of("lo")),
                List.of(
                        new ListenerRule(vip, Traffic.range(Protocol.TCP, 80, 90), true),
                        new ListenerRule(vip, Traffic.port(Protocol.TCP, 81), false)));
        try (var host = new Namespace("timestamps")) {
            Callable<String> load = () -> {
                table.ensureLoaded();
                return host.run("nft", "--handle", "list", "ruleset");
            };
            assertEquals(host.call(load), host.call(load), "an intact table is not loaded again");
            if (savedAndRestored) {
                host.run("nft", "flush ruleset\n" + host.run("nft", "list", "ruleset"));
            }

            assertEquals("True", hasTimestamps(host, 80));
            host.run("nft", LOSE_EVERY_FIRST_SYN);
            assertEquals("False", hasTimestamps(host, 82));
            assertEquals("True", hasTimestamps(host, 81));
            assertEquals("True", hasTimestamps(host, 91));
        }
    }

    private static String hasTimestamps(Namespace host, int port) {
        return host.run("/usr/bin/python3", "-c", HAS_TIMESTAMPS, "" + port).strip();
    }
}
