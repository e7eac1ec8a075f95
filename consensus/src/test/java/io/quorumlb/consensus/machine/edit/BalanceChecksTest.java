package io.quorumlb.consensus.machine.edit;

import static io.quorumlb.consensus.machine.edit.FlatNetwork.createPool;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.member;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.pool;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.setMode;
import static io.quorumlb.consensus.model.BalanceMethod.LEAST_CONNECTIONS;
import static io.quorumlb.net.Forwarding.NAT;
import static io.quorumlb.net.Forwarding.SOURCE_NAT;

import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.FollowedPool;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Least connections and connection limits require source NAT, whichever setting changes last. */
class BalanceChecksTest {
    private final FlatNetwork net = new FlatNetwork();

    @BeforeEach
    void createPools() {
        net.commit(
                createPool("s", SOURCE_NAT),
                member("s", "a", "192.0.2.21", 80),
                createPool("n", NAT),
                member("n", "a", "192.0.2.22", 80));
    }

    private static Command limit(String pool, int limit) {
        return new Command.UpdateMember(pool, "a", MemberFields.MAX_CONNECTIONS.to(limit));
    }

    @Test
    void leastConnectionsRequiresSourceNat() {
        var least = PoolFields.BALANCE.to(LEAST_CONNECTIONS);
        net.assertRejected(new Command.UpdatePool("n", least), "pool.balance", "pool 'n' has forwarding nat");
        net.commit(new Command.UpdatePool("s", least));
        net.assertRejected(setMode("s", NAT), "pool.balance", "set balance to hash");
    }

    @Test
    void singlePrimaryExcludesBothSettings() {
        Command single = new Command.UpdatePool("s", PoolFields.SINGLE_PRIMARY.to(true));
        net.commit(limit("s", 5));
        net.assertRejected(single, "member.max_connections", "is single_primary");
        net.commit(limit("s", 0), single);
        net.assertRejected(
                new Command.UpdatePool("s", PoolFields.BALANCE.to(LEAST_CONNECTIONS)),
                "pool.balance",
                "is single_primary");
    }

    @Test
    void limitsRequireSourceNat() {
        net.assertRejected(limit("n", 5), "member.max_connections", "max_connections 5 of member 'a'");
        net.assertRejected(
                new Command.UpdatePool("n", PoolFields.MEMBER_MAX_CONNECTIONS.to(5)),
                "pool.member_max_connections",
                "set the limit to 0");

        net.commit(limit("s", 5));
        net.assertRejected(setMode("s", NAT), "member.max_connections", "pool 's' has forwarding nat");
        net.assertRejected(
                new Command.CreatePool(pool("copy", NAT).withFollow(Optional.of(new FollowedPool("s", 81)))),
                "member.max_connections",
                "pool 'copy', which follows 's'");
        net.commit(limit("s", 0), setMode("s", NAT));
    }
}
