package io.quorumlb.ovs.packet;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class TcpHeaderTest {
    private static final int IPV6_PAYLOAD_LENGTH_AT = 18;

    @Test
    void payloadLengthExcludesTheOptionsAndIncludesTruncatedData() {
        var mac = new MacAddress(2);
        byte[] frame = new TransportFrame(mac, mac, IpAddress.parse("fd00::1"), IpAddress.parse("fd00::2"), 6, 4000, 80)
                .syn(1);
        assertEquals(0, TcpHeader.payloadLength(frame));

        ByteBuffer.wrap(frame).putShort(IPV6_PAYLOAD_LENGTH_AT, (short) 1024);

        assertEquals(1000, TcpHeader.payloadLength(frame));
    }
}
