package io.quorumlb.lbctl.option;

import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.ForwardingText;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.TunnelType;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The settings of a pool's tunnel. Omitted options leave their fields unchanged. */
public final class TunnelOptions {
    /** The names of the tunnel types. */
    public static final String TYPES = "vxlan|gre";

    @Option(
            names = "--tunnel-type",
            paramLabel = TYPES,
            description = "Encapsulation of forwarding tunnel. Default: vxlan.")
    private Optional<String> type = Optional.empty();

    @Option(
            names = "--tunnel-key",
            paramLabel = "N",
            converter = CountConverter.TunnelKey.class,
            description = "VXLAN network identifier or GRE key, 1..16777215. Default: 20821.")
    private Optional<Integer> key = Optional.empty();

    @Option(
            names = "--tunnel-mtu",
            paramLabel = "BYTES",
            converter = CountConverter.TunnelMtu.class,
            description = "Smallest MTU between the nodes and the members of a tunnel, 1330..9216. Default: 1500.")
    private Optional<Integer> mtu = Optional.empty();

    /** Parses a tunnel type. Returns the default as unset, as the cluster reports it. */
    public static TunnelType parseType(String text, String option) {
        TunnelType parsed = EnumNames.parse(TunnelType.values(), text, option);
        return parsed == TunnelType.TUNNEL_TYPE_VXLAN ? TunnelType.TUNNEL_TYPE_UNSPECIFIED : parsed;
    }

    /**
     * Applies the options to a pool whose mode is already set.
     *
     * @throws CommandFailure if they would have no effect in that mode
     */
    public void applyTo(Pool.Builder pool) {
        if (type.isEmpty() && key.isEmpty() && mtu.isEmpty()) {
            return;
        }
        type.ifPresent(text -> pool.getTunnelBuilder().setType(parseType(text, "--tunnel-type")));
        key.ifPresent(pool.getTunnelBuilder()::setKey);
        mtu.ifPresent(pool.getTunnelBuilder()::setMtu);
        // A pool without a name only serves to validate the options before the real one is read.
        if (!pool.getName().isEmpty() && pool.getForwarding() != Forwarding.FORWARDING_TUNNEL) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "the --tunnel options apply only to forwarding tunnel, not to %s: add --forwarding tunnel"
                            .formatted(ForwardingText.name(pool.getForwardingValue())));
        }
    }
}
