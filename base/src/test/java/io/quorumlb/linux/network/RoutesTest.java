package io.quorumlb.linux.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class RoutesTest {
    static final String IPV4 = "eth0\t00000000\t0100140A\t0003\t0\t0\t100\t00000000\t0\t0\t0\n";
    static final String IPV6 = ipv6Row("fd000020000000000000000000000000", "fe800000000000000000000000000001");

    private static String ipv6Row(String destination, String gateway) {
        return "%s 60 %s 00 %s 00000100 00000001 00000000 00000003     eth0\n"
                .formatted(destination, "0".repeat(32), gateway);
    }

    private static List<String> parse(String table, Function<String[], Optional<Route>> format) {
        return Routes.parse(table.getBytes(StandardCharsets.UTF_8), format).stream()
                .map(route -> route.interfaceName() + " " + route.text())
                .toList();
    }

    @Test
    void ipv4MappedRoutesDoNotHideTheOthers() {
        String table = ipv6Row("00000000000000000000ffff00000000", "0".repeat(32))
                + ipv6Row("fd000030000000000000000000000000", "00000000000000000000ffff0a140001")
                + IPV6;
        assertEquals(List.of("eth0 fd00:20::/96 via fe80::1 metric 256"), parse(table, Routes::ipv6));
    }

    @Test
    void malformedLinesAreSkipped() {
        String table = IPV4.replace("0100140A", "eth0") + IPV4.replace("100\t", "-1\t") + IPV4;
        assertEquals(List.of("eth0 0.0.0.0/0 via 10.20.0.1 metric 100"), parse(table, Routes::ipv4));
    }

    @Test
    void interfaceNamesNeedNotBeAscii() {
        assertEquals(
                List.of("büro 0.0.0.0/0 via 10.20.0.1 metric 100"), parse(IPV4.replace("eth0", "büro"), Routes::ipv4));
    }
}
