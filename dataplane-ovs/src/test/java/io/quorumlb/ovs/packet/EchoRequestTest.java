package io.quorumlb.ovs.packet;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class EchoRequestTest {
    private static final MacAddress PROBER = new MacAddress(0x0200_0000_0001L);
    private static final MacAddress PROBED = new MacAddress(0x0200_0000_0002L);
    private static final MacAddress OTHER = new MacAddress(0x0200_0000_0003L);

    private static IpAddress address(IpFamily family, int host) {
        return IpAddress.parse((family == IpFamily.IPV4 ? "192.0.2." : "2001:db8::") + host);
    }

    private static byte[] reply(IpFamily family, MacAddress from, int host, int token) {
        byte[] frame = new EchoRequest(PROBER, from, address(family, host), address(family, 1), token).bytes();
        frame[family == IpFamily.IPV4 ? 34 : 54] = (byte) (family == IpFamily.IPV4 ? 0 : 129);
        return frame;
    }

    @ParameterizedTest
    @EnumSource
    void onlyTheProbedNodesReplyToThisRequestCounts(IpFamily family) {
        var request = new EchoRequest(PROBED, PROBER, address(family, 1), address(family, 2), 7);

        assertTrue(request.isAnsweredBy(reply(family, PROBED, 2, 7)));
        assertFalse(request.isAnsweredBy(reply(family, OTHER, 2, 7)), "the gateway's failover owner");
        assertFalse(request.isAnsweredBy(reply(family, PROBED, 3, 7)), "another address");
        assertFalse(request.isAnsweredBy(reply(family, PROBED, 2, 6)), "an earlier request");
        assertFalse(request.isAnsweredBy(Arrays.copyOf(reply(family, PROBED, 2, 7), 38)), "truncated");
        assertFalse(
                request.isAnsweredBy(
                        new EchoRequest(PROBER, PROBED, address(family, 2), address(family, 1), 7).bytes()),
                "a request");
    }
}
