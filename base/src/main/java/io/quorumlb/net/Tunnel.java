package io.quorumlb.net;

/**
 * The tunnel through which a pool reaches its members.
 *
 * @param key the VXLAN network identifier or the GRE key, 1..{@value #KEY_MAX}
 * @param mtu the smallest MTU between the nodes and the members, {@value #MTU_MIN}..{@value #MTU_MAX}
 */
public record Tunnel(TunnelType type, int key, int mtu) {
    public static final int KEY_MAX = 0xff_ffff;

    /** Leaves IPv6 its minimum of 1280 bytes inside VXLAN. */
    public static final int MTU_MIN = 1330;

    public static final int MTU_MAX = 9216;
    public static final int VXLAN_PORT = 4789;

    /** The MAC address of every member's VXLAN interface, so that the nodes need not resolve it. */
    public static final MacAddress MEMBER_MAC = MacAddress.parse("02:51:55:00:00:02");

    /** The inner destination of the VXLAN packets between nodes, by which a tc filter tells them from the host's own. */
    public static final MacAddress PEER_MAC = MacAddress.parse("02:51:55:00:00:03");

    public static final Tunnel DEFAULT = new Tunnel(TunnelType.VXLAN, 0x5155, 1500);

    /** Checks the ranges. */
    public Tunnel {
        if (key < 1 || key > KEY_MAX) {
            throw new InvalidFieldException(
                    "pool.tunnel.key",
                    "pool.tunnel.key %s is outside 1..%d".formatted(Integer.toUnsignedString(key), KEY_MAX));
        }
        if (mtu < MTU_MIN || mtu > MTU_MAX) {
            throw new InvalidFieldException(
                    "pool.tunnel.mtu",
                    "pool.tunnel.mtu %s is outside %d..%d: give the smallest MTU between the nodes and the members"
                            .formatted(Integer.toUnsignedString(mtu), MTU_MIN, MTU_MAX));
        }
    }

    /** Returns a tunnel in which a key or an MTU of 0 means the default. */
    public static Tunnel withDefaults(TunnelType type, int key, int mtu) {
        return new Tunnel(type, key == 0 ? DEFAULT.key : key, mtu == 0 ? DEFAULT.mtu : mtu);
    }

    /** Returns the length of the longest IP packet that fits into the tunnel. */
    public int innerMtu() {
        return mtu - type.overhead();
    }

    /** Returns for example {@code vxlan with key 20821}: the parts that a member's setup must match. */
    public String describe() {
        return "%s with key %d".formatted(type.label(), key);
    }
}
