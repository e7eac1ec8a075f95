package io.quorumlb.linux.neighbour;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.network.NetworkInterfaces;
import io.quorumlb.net.IpAddress;
import io.quorumlb.testing.Namespace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes to the kernel's neighbour table, in a network namespace. */
@Tag("system")
class NeighbourTableTest {
    @ParameterizedTest
    @ValueSource(strings = {"10.20.0.2", "fd00:20::2"})
    void entryIsCreatedAndReplaced(String address) {
        try (var host = new Namespace("neigh")) {
            host.run(
                    "sh", "-ec", "ip link add lan0 type veth peer name wire; ip link set lan0 up; ip link set wire up");
            int index = host.call(() -> NetworkInterfaces.index("lan0"));
            for (int last = 1; last <= 2; last++) {
                var entry = new KernelNeighbour(
                        index, IpAddress.parse(address), 0x02a1_b2c3_d400L + last, NeighbourState.PERMANENT);
                assertTrue(host.call(() -> {
                    NeighbourTable.replace(entry);
                    return NeighbourTable.read().contains(entry);
                }));
                assertEquals(
                        address + " dev lan0 lladdr 02:a1:b2:c3:d4:0" + last + " PERMANENT",
                        host.run("ip", "neigh", "show", address).strip());
            }
        }
    }
}
