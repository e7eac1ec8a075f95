package io.quorumlb.consensus.plan;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorumlb.consensus.field.Patch;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.pool.PoolHandover;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** A {@link PoolFixture} with the connection table, a TCP listener named www, and helpers for further pools. */
final class TrackedPools {
    static final int WWW = 1;
    static final IpAddress VIP = IpAddress.parse("10.99.0.10");

    final PoolFixture web;

    TrackedPools(int members) {
        web = PoolFixture.up(members);
        web.guards(new PoolGuards(100, 100, 0, PoolGuards.Flapping.DEFAULT, Duration.ZERO, Duration.ZERO));
        listen("www", "web", Protocol.TCP, 80);
    }

    ClusterState state() {
        return web.state;
    }

    void listen(String name, String pool, Protocol protocol, int port) {
        web.apply(new Command.CreateListener(pool, TestObjects.listener(0, name, VIP, protocol, port, 0)));
    }

    void set(Patch<Pool> patch) {
        web.apply(new Command.UpdatePool("web", patch));
    }

    void setListener(String name, String pool, UnaryOperator<Listener> change) {
        web.apply(new Command.SetListener(
                pool, change.apply(state().model().listener(name).orElseThrow())));
    }

    /** Creates a serving pool whose members have these last octets, and returns its ID. */
    int pool(String name, HashAlgoVersion algorithm, int... hosts) {
        web.apply(new Command.CreatePool(
                TestObjects.pool(0, name, algorithm, 256, web.pool().monitor())));
        for (int host : hosts) {
            add(name, host);
        }
        commit(name);
        return state().model().pool(name).orElseThrow().id();
    }

    void add(String pool, int host) {
        var key = MemberKey.parse("10.20.0.%d:8080".formatted(host));
        web.apply(new Command.CreateMember(pool, "p2", new Member(0, 0, 0, "h" + host, key, 1, AdminState.ENABLED)));
        web.see(PoolFixture.UP, state().lastIds().member());
    }

    void commit(String pool) {
        Plan plan = Planner.unguarded(state(), state().model().pool(pool).orElseThrow(), web.view());
        web.apply(assertInstanceOf(Plan.Commit.class, plan).command());
    }

    PoolHandover handover(int pool) {
        return state().handovers().pools().find(pool).orElseThrow();
    }

    /** Returns the members that get a pool's connections without an entry, by slot of the largest table. */
    SlotTable unknownConnections(int pool) {
        SlotTable owners = state().generation(pool).orElseThrow().build();
        SlotTable previous = state().handovers()
                .pools()
                .find(pool)
                .flatMap(PoolHandover::previousOwners)
                .orElse(owners);
        return SlotTable.of(
                pool,
                previous.slots(),
                slot -> previous.owner(slot) == SlotTable.NO_OWNER
                        ? owners.owner(slot % owners.slots())
                        : previous.owner(slot));
    }

    void end(Integer... pools) {
        web.apply(new Command.EndHandovers(
                new TreeSet<>(List.of(pools)), state().handovers().revision()));
    }
}
