package io.quorumlb.ovs.packet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ProvisionalResponsesTest {
    private static final MacAddress NODE = MacAddress.parse("02:00:00:00:00:03");
    private static final MacAddress HOST = MacAddress.parse("02:00:00:00:00:64");
    private static final Ipv4Address VIP = Ipv4Address.parse("192.0.2.50");
    private static final Ipv4Address CLIENT = Ipv4Address.parse("192.0.2.100");
    private static final Ipv6Address VIP6 = (Ipv6Address) IpAddress.parse("2001:db8::50");
    private static final Ipv6Address SOURCE6 = (Ipv6Address) IpAddress.parse("2001:db8::14");
    private static final Ipv6Address CLIENT6 = (Ipv6Address) IpAddress.parse("2001:db8::100");
    private static final IpAddress LOCAL = IpAddress.parse("192.0.2.13");

    private final ProvisionalResponses responses =
            new ProvisionalResponses(1, NODE, new TreeSet<>(List.of(VIP, VIP6)), new TreeSet<>(List.of(SOURCE6)));

    @Test
    void respondsToBroadcastAndUnicastArp() {
        var reply = new ArpFrame(HOST, NODE, ArpFrame.Operation.REPLY, NODE, VIP, HOST, CLIENT);
        for (MacAddress destination : List.of(ArpFrame.BROADCAST, NODE)) {
            assertEquals(
                    Optional.of(reply),
                    responses
                            .respond(ArpFrame.request(destination, HOST, CLIENT, VIP)
                                    .bytes())
                            .flatMap(ArpFrame::parse));
        }
    }

    @Test
    void advertisesOnlyASourceAddressAsARouter() {
        for (Ipv6Address target : List.of(VIP6, SOURCE6)) {
            var flags = new NeighbourFrame.Flags(target.equals(SOURCE6), true, true);
            assertEquals(
                    Optional.of(new NeighbourFrame.Advertisement(
                            HOST, NODE, target, CLIENT6, target, Optional.of(NODE), flags)),
                    responses
                            .respond(NeighbourFrame.solicitation(HOST, CLIENT6, target)
                                    .bytes())
                            .flatMap(NeighbourFrame::parse));
        }
    }

    @Test
    void repliesToThePingsOfClients() {
        for (var request :
                List.of(new EchoRequest(NODE, HOST, CLIENT, VIP, 7), new EchoRequest(NODE, HOST, CLIENT6, VIP6, 8))) {
            byte[] reply = responses.respond(request.bytes(200)).orElseThrow();
            assertTrue(request.isAnsweredBy(reply));
            assertEquals(request.bytes(200).length, reply.length);
        }
    }

    @Test
    void repliesToTheRoutedEchoOfAnotherNodeButNotToItsOwnWhateverTheSourceAddress() {
        for (var addresses : List.of(List.of(LOCAL, VIP), List.of(CLIENT, VIP), List.of(CLIENT6, VIP6))) {
            IpAddress source = addresses.getFirst();
            IpAddress vip = addresses.getLast();
            assertEquals(Optional.empty(), responses.respond(new RoutedEcho(NODE, NODE, source, vip).bytes(1)));
            assertTrue(responses
                    .respond(new RoutedEcho(NODE, HOST, source, vip).bytes(1))
                    .isPresent());
        }
    }

    @Test
    void ignoresEveryOtherFrame() {
        MacAddress owner = MacAddress.parse("02:00:00:00:00:01");
        for (byte[] frame : List.of(
                ArpFrame.request(owner, HOST, CLIENT, VIP).bytes(),
                ArpFrame.request(HOST, VIP, CLIENT).bytes(),
                ArpFrame.announcement(owner, VIP).bytes(),
                new VipClaim(NODE, owner, VIP6, 5).bytes(),
                new EchoRequest(NODE, HOST, CLIENT6, SOURCE6, 1).bytes(),
                Arrays.copyOf(new EchoRequest(NODE, HOST, CLIENT, VIP, 1).bytes(3000), 2048),
                new byte[3])) {
            assertEquals(
                    Optional.empty(), responses.respond(frame), HexFormat.of().formatHex(frame));
        }
    }
}
