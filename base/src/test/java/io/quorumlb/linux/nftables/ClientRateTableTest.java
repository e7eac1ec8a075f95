package io.quorumlb.linux.nftables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.redirect.PlainVeth;
import io.quorumlb.net.ClientRateTag;
import io.quorumlb.net.MacAddress;
import io.quorumlb.testing.Namespace;
import io.quorumlb.testing.Prerequisites;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends tagged SYNs through the table, as the switch does. */
@Tag("system")
class ClientRateTableTest {
    /** Prints the number of admitted frames and the seconds that they took. Frame N comes from client N modulo CLIENTS. */
    private static final String SEND = """
            import socket, struct, sys, time
            tx, rx = socket.socket(socket.AF_PACKET, socket.SOCK_RAW), socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
            tx.bind((sys.argv[1], 0))
            rx.bind((sys.argv[2], 0x0800))
            tag, clients, count = map(int, sys.argv[3:])
            head = tag.to_bytes(6, 'big') + bytes(6) + struct.pack('!HBBHIBBH', 0x0800, 0x45, 0, 40, 0, 64, 6, 0)
            admitted, start = 0, time.monotonic()
            for number in range(count):
                tx.send(head + struct.pack('!II', 0x0a000000 + number % clients, 0xc0000201) + bytes(20))
                admitted += rx.recv(100)[:6] == head[:6]
            print(admitted, time.monotonic() - start)
            """;

    @SuppressWarnings("NullAway.Init") // set before each test
    private Namespace host;

    private record Result(int admitted, double seconds) {}

    @BeforeEach
    void load() {
        Prerequisites.program("nft");
        Prerequisites.program("python3");
        host = new Namespace("rate");
        var _ = host.call(() -> {
            new PlainVeth(ClientRateTag.SEND_PORT, ClientRateTag.RETURN_PORT)
                    .repair(MacAddress.parse("02:00:00:00:00:01"), 1500);
            ClientRateTable.load();
            return true;
        });
    }

    @AfterEach
    void close() {
        if (host != null) {
            host.close();
        }
    }

    private Result send(int listener, int rate, int clients, int count) {
        String[] words = host.run(
                        "/usr/bin/python3",
                        "-c",
                        SEND,
                        ClientRateTag.SEND_PORT,
                        ClientRateTag.RETURN_PORT,
                        "" + ClientRateTag.of(listener, rate),
                        "" + clients,
                        "" + count)
                .strip()
                .split(" ", -1);
        return new Result(Integer.parseInt(words[0]), Double.parseDouble(words[1]));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 100, 1_000})
    void eachClientOfEachListenerGetsItsRate(int rate) {
        for (int listener : List.of(1, 0xffff)) {
            Result result = send(listener, rate, 2, 2 * (rate + 500));
            assertTrue(result.admitted() >= 2 * rate, result.toString());
            assertTrue(result.admitted() <= 2 * rate * (1 + result.seconds()), result.toString());
        }
    }

    @Test
    void highestRateIsAvailable() {
        assertEquals(
                ClientRateTag.RATE_MAX,
                send(1, ClientRateTag.RATE_MAX, 1, ClientRateTag.RATE_MAX).admitted());
    }

    /** The elements of the test never expire, so that the set stays full however slow the host is. */
    @Test
    void fullSetAdmitsNewClients() {
        host.run("/usr/bin/python3", "-c", """
                import subprocess, sys
                for first in range(0, int(sys.argv[2]), 4096):
                    keys = ', '.join(f'1:1 . {address} timeout 1d' for address in range(first, first + 4096))
                    subprocess.run(['nft', '-f', '-'], input=f'add element netdev {sys.argv[1]} clients4 {{ {keys} }}',
                                   text=True, check=True)
                """, ClientRateTable.NAME, "" + ClientRateTable.SET_SIZE);
        assertEquals(1_000, send(1, 3, 1, 1_000).admitted());
    }

    @Test
    void tableIsListedAndEveryChangeIsDrift() {
        assertEquals("", host.call(ClientRateTable::drift));
        String listing = host.run("nft", "list", "ruleset");
        assertTrue(listing.contains("limit rate over 8/second burst 8 packets"), listing);

        host.run("nft", "flush", "table", "netdev", ClientRateTable.NAME);
        assertNotEquals("", host.call(ClientRateTable::drift));
        assertFalse(host.call(() -> {
            ClientRateTable.remove();
            return ClientRateTable.isLoaded();
        }));
    }
}
