package io.quorumlb.lbctl.option;

import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.BalanceMethod;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.service.BalanceNames;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The balance method of a pool and its members' connection limit. Omitted options leave their fields unchanged. */
public final class BalanceOptions {
    /** The help of a member's own limit. */
    public static final String MEMBER_LIMIT_HELP = "Open connections at which the member gets no new ones, unless all"
            + " members are full; a soft limit that requires source NAT. 0 selects the pool's --max-connections.";

    @Option(
            names = "--balance",
            paramLabel = "hash|least-connections",
            description = "Distribution of new connections. With hash, it follows the weights. With least-connections,"
                    + " members with too few open connections get more; this requires source NAT. Default: hash.")
    private Optional<String> balance = Optional.empty();

    @Option(
            names = "--max-connections",
            paramLabel = "N",
            converter = CountConverter.Connections.class,
            description = "Open connections per member at which it gets no new ones, unless all members are full; a"
                    + " soft limit that requires source NAT. A member's own limit overrides it. Default: 0, no limit.")
    private Optional<Integer> maxConnections = Optional.empty();

    /** Applies the options to a pool. The default method is left unset, which every release accepts. */
    public void applyTo(Pool.Builder pool) {
        balance.map(BalanceOptions::translate)
                .map(text -> EnumNames.parse(BalanceMethod.values(), text, "--balance"))
                .map(method ->
                        method == BalanceMethod.BALANCE_METHOD_HASH ? BalanceMethod.BALANCE_METHOD_UNSPECIFIED : method)
                .ifPresent(pool::setBalance);
        maxConnections.ifPresent(pool::setMemberMaxConnections);
    }

    private static String translate(String name) {
        try {
            return BalanceNames.translate(name);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, "--balance: " + e.getMessage());
        }
    }
}
