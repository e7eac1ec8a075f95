package io.quorumlb.node.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests which interfaces setup refuses to attach. */
class InterfaceSafetyCheckTest {
    private static final IpAddress CONTROL = IpAddress.parse("172.30.0.11");

    private static final HostInterfaces MACHINE = new HostInterfaces(
            new TreeMap<>(Map.of(
                    "eno1", names(),
                    "eno2", names("bond0"),
                    "bond0", names("bond0.7"),
                    "bond0.7", names(),
                    "eno3", names("eno3.5"),
                    "eno3.5", names(),
                    "eno4", names(),
                    "eno5", names())),
            new TreeMap<>(Map.of(
                    "eno1", addresses("192.0.2.10/24"),
                    "bond0.7", addresses("198.51.100.10/24"),
                    "eno3.5", addresses("203.0.113.10/24"),
                    "eno4", addresses("172.30.0.11/24"),
                    "eno5", addresses("10.10.0.99/24"))),
            names("eno1", "bond0.7"));

    private static SortedSet<String> names(String... names) {
        return new TreeSet<>(Arrays.asList(names));
    }

    private static SortedSet<InterfacePrefix> addresses(String text) {
        return new TreeSet<>(List.of(InterfacePrefix.parse(text)));
    }

    private static String problem(String physical, String session) {
        Optional<IpAddress> address = session.isEmpty() ? Optional.empty() : Optional.of(IpAddress.parse(session));
        var link = new NetworkLink("p2", physical, "p2", addresses("10.20.0.11/24"), new MacAddress(2));
        return String.join("|", new InterfaceSafetyCheck(MACHINE, CONTROL, address).problems(List.of(link)));
    }

    private static void assertRefused(String expected, String physical, String session) {
        String problem = problem(physical, session);
        assertTrue(problem.startsWith("links.p2.physical: " + expected), problem);
    }

    @Test
    void unusedInterfaceIsAccepted() {
        assertEquals("", problem("eno5", ""));
        assertEquals("", problem("eno5", "192.0.2.10"));
    }

    @Test
    void defaultRouteOnInterfaceOrUpperDeviceIsRejected() {
        assertRefused("eno1 carries the host's default route", "eno1", "");
        assertRefused("eno2, through bond0.7 on top of it, carries the host's default route", "eno2", "");
    }

    @Test
    void sshInterfaceIsRejected() {
        assertRefused("eno5 carries your SSH connection (to 10.10.0.99)", "eno5", "10.10.0.99");
        assertRefused("eno3, through eno3.5 on top of it, carries your SSH connection", "eno3", "203.0.113.10");
    }

    @Test
    void controlInterfaceIsRejected() {
        assertRefused("eno4 has the control address 172.30.0.11", "eno4", "");
    }

    @Test
    void upperDeviceWithAddressIsRejected() {
        assertRefused("eno3 carries 203.0.113.10/24, which would become unreachable", "eno3", "");
    }

    @Test
    void unknownInterfaceErrorListsExistingOnes() {
        assertRefused("this host has no interface 'eno9'; it has bond0, bond0.7, eno1", "eno9", "");
    }

    @Test
    void sshAddressIsThirdField() {
        assertEquals(
                Optional.of(IpAddress.parse("192.0.2.10")), OperatorSession.parse("198.51.100.7 51234 192.0.2.10 22"));
        assertEquals(
                Optional.of(IpAddress.parse("fe80::1")), OperatorSession.parse("fe80::2%eno1 51234 fe80::1%eno1 22"));
        assertEquals(Optional.empty(), OperatorSession.parse("UNKNOWN"));
    }
}
