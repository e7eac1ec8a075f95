package io.quorumlb.ovs.neighbour;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.IpAddress;
import io.quorumlb.testing.Namespace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class AddressProbeTest {
    /** Runs in the namespace. The arguments are the targets. */
    public static void main(String[] targets) throws IOException {
        SortedMap<IpAddress, IpAddress> senders = new TreeMap<>();
        for (String target : targets) {
            senders.put(IpAddress.parse(target), IpAddress.parse(target.contains(":") ? "2001:db8::11" : "192.0.2.11"));
        }
        System.out.print(AddressProbe.resolve("eth0", senders));
    }

    @Test
    void onlyUsedAddressesRespond() {
        try (var node = new Namespace("prober");
                var other = new Namespace("probed")) {
            node.connect("eth0", other, "eth0");
            other.ip("link", "set", "eth0", "address", "02:00:00:00:00:21", "up");
            node.ip("link", "set", "eth0", "up");
            node.ip("address", "add", "192.0.2.11/24", "dev", "eth0");
            node.ip("address", "add", "2001:db8::11/64", "dev", "eth0", "nodad");
            other.ip("address", "add", "192.0.2.21/24", "dev", "eth0");
            other.ip("address", "add", "2001:db8::21/64", "dev", "eth0", "nodad");
            String found = node.run(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "--enable-native-access=ALL-UNNAMED",
                    "-cp",
                    System.getProperty("java.class.path"),
                    AddressProbeTest.class.getName(),
                    "192.0.2.14",
                    "192.0.2.21",
                    "2001:db8::14",
                    "2001:db8::21");
            assertEquals("{192.0.2.21=02:00:00:00:00:21, 2001:db8::21=02:00:00:00:00:21}", found.strip());
        }
    }
}
