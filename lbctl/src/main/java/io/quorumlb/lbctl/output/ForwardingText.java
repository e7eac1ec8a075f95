package io.quorumlb.lbctl.output;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.net.Tunnel;
import io.quorumlb.net.TunnelType;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Pool;
import java.util.List;

/** Names, parses and explains forwarding modes. */
public final class ForwardingText {
    /** The values of {@code --forwarding}. */
    public static final String VALUES = "nat|source-nat|direct|tunnel";

    /** The help of {@code --forwarding}, without the default. */
    public static final String HELP = "Forwarding mode. With source-nat, members need no change but see a node's"
            + " address. With direct, members hold the VIP and reply to the client themselves. With nat, members route"
            + " their replies through the nodes. Tunnel is like direct, for members behind a router or another cluster.";

    private ForwardingText() {}

    /** Returns for example {@code source-nat}. An unset mode is {@code nat}. */
    public static String name(int number) {
        return isNat(number) ? "nat" : EnumNames.lower(Forwarding.class, number).replace('_', '-');
    }

    /** Returns true for the default mode, which is also the only mode of nodes that do not report one. */
    public static boolean isNat(int number) {
        return number == Forwarding.FORWARDING_UNSPECIFIED_VALUE || number == Forwarding.FORWARDING_NAT_VALUE;
    }

    /** Returns for example {@code , forwarding direct}; empty for the default mode. */
    public static String suffix(int number) {
        return isNat(number) ? "" : ", forwarding " + name(number);
    }

    /**
     * Parses the value of {@code --forwarding}. Returns the default mode as unset, which every release accepts.
     *
     * @throws io.quorumlb.lbctl.run.CommandFailure if the mode is unknown
     */
    public static Forwarding parse(String text) {
        Forwarding mode = EnumNames.parse(Forwarding.values(), text, "--forwarding");
        return isNat(mode.getNumber()) ? Forwarding.FORWARDING_UNSPECIFIED : mode;
    }

    /**
     * Returns the client address that members see and the setup that they need, one message per line. The cluster itself
     * warns about the setup for direct server return.
     */
    public static List<String> consequences(Pool pool) {
        return switch (pool.getForwarding()) {
            case FORWARDING_SOURCE_NAT -> {
                String effect = "members need no change, but see a node's address instead of the client's";
                // A single-primary pool has no other mode.
                yield pool.getSinglePrimary()
                        ? List.of(effect)
                        : List.of(
                                effect,
                                "to keep the client's address, use --forwarding direct, or tunnel for members behind a router");
            }
            case FORWARDING_DIRECT, FORWARDING_TUNNEL -> List.of("members see the client's address");
            case FORWARDING_NAT, FORWARDING_UNSPECIFIED, UNRECOGNIZED ->
                List.of(
                        "members see the client's address",
                        "each member must route its replies through the nodes: see 'lbctl pool member-setup %s'"
                                .formatted(pool.getName()));
        };
    }

    /** Returns the reminder for a direct pool, whose members serve only after they have been set up. */
    public static String setupHint(String pool) {
        return "each member must hold the VIPs: 'lbctl pool member-setup %s' prints the commands; a node needs none"
                .formatted(pool);
    }

    /** Returns true if members hold the VIP and their replies bypass the nodes. */
    public static boolean returnsDirectly(Forwarding mode) {
        return mode == Forwarding.FORWARDING_DIRECT || mode == Forwarding.FORWARDING_TUNNEL;
    }

    /** Returns a tunnel with its defaults filled in. */
    public static Tunnel tunnel(io.quorumlb.proto.v1.Tunnel message) {
        TunnelType type = switch (message.getType()) {
            case TUNNEL_TYPE_UNSPECIFIED, TUNNEL_TYPE_VXLAN -> TunnelType.VXLAN;
            case TUNNEL_TYPE_GRE -> TunnelType.GRE;
            case UNRECOGNIZED ->
                throw new CommandFailure(
                        ExitCode.UNKNOWN,
                        "this lbctl does not know the pool's tunnel type: use an lbctl of the same version as the node");
        };
        return Tunnel.withDefaults(type, message.getKey(), message.getMtu());
    }
}
