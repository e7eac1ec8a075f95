package io.quorumlb.ovs.packet;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;

/** Writes a frame of known length field by field, in network order. */
public final class FrameWriter {
    private final byte[] bytes;
    private int at;

    public FrameWriter(int length) {
        bytes = new byte[length];
    }

    public FrameWriter octet(int value) {
        bytes[at++] = (byte) value;
        return this;
    }

    public FrameWriter uint16(int value) {
        return octet(value >>> 8).octet(value);
    }

    public FrameWriter uint32(int value) {
        return uint16(value >>> 16).uint16(value);
    }

    public FrameWriter mac(MacAddress mac) {
        return uint16((int) (mac.value() >>> 32)).uint32((int) mac.value());
    }

    public FrameWriter address(IpAddress address) {
        return octets(address.bytes());
    }

    public FrameWriter octets(byte[] octets) {
        System.arraycopy(octets, 0, bytes, at, octets.length);
        at += octets.length;
        return this;
    }

    /** Leaves the rest zero and returns the frame. */
    public byte[] frame() {
        return bytes;
    }
}
