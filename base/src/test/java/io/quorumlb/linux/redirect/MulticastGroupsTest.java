package io.quorumlb.linux.redirect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.datapath.ConntrackSysctl;
import io.quorumlb.linux.system.Sysctls;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.testing.Namespace;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The solicited-node groups of a shared interface, in a network namespace. */
@Tag("system")
class MulticastGroupsTest {
    private static final String LIMIT = "net.core.optmem_max";

    private final Namespace host = new Namespace("groups");
    private final SharedInterface link = new SharedInterface("lan0", "qlbh-lan", "qlbs-lan");

    @BeforeEach
    void createLink() {
        host.run("sh", "-ec", "ip link add lan0 type veth peer name wire; ip link set lan0 up; ip link set wire up");
        host.call(() -> {
            link.repairVeth();
            return true;
        });
    }

    @AfterEach
    void close() {
        host.close();
    }

    private static List<IpAddress> vips(int count) {
        return IntStream.range(0, count)
                .<IpAddress>mapToObj(i -> new Ipv6Address(0x2001_0db8L << 32, i + 1L))
                .toList();
    }

    private void assertRedirectsAll(List<IpAddress> vips) {
        SharedInterface.Redirects found = host.call(() -> {
            link.redirect(vips);
            return link.read();
        });
        assertEquals(vips, List.copyOf(found.addresses()));
        assertTrue(found.exact());
    }

    @Test
    void addressWhoseJoinFailedIsNotReadBack() {
        assumeTrue(host.call(() -> Sysctls.isOwned(ConntrackSysctl.ROOT, LIMIT)), "needs optmem_max per namespace");
        List<IpAddress> vips = vips(500);
        host.run("sysctl", "-qw", LIMIT + "=20480");
        LinuxException error = host.call(() -> assertThrows(LinuxException.class, () -> link.redirect(vips)));
        assertTrue(error.outOfMemory() && error.getMessage().contains(LIMIT), error.getMessage());
        SharedInterface.Redirects found = host.call(link::read);
        assertEquals(vips.subList(0, 365), List.copyOf(found.addresses()));
        assertFalse(found.exact());

        host.run("sysctl", "-qw", LIMIT + "=65536");
        assertRedirectsAll(vips);
    }

    @Test
    void groupsSurviveAnInterfaceThatWasDown() {
        assertRedirectsAll(vips(2));
        host.run("sh", "-ec", "ip link set lan0 down; ip link set lan0 up");
        assertRedirectsAll(vips(3));
    }
}
