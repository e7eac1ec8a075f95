package io.quorumlb.ovs.pipeline.affinity;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.ovs.connection.ClientAffinity;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.StoredClient;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.hash.SlotFormula;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.affinity.Priorities.ClientsPriority;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.match.Headers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Table 106: the flows that the switch learns for client affinity, or that the controller writes during a {@link
 * ClientLease}. Each matches a pool and a client address, and loads
 * the client's member.
 *
 * <p>The switch counts all flows with a cookie before it learns another one. A pool's clients are therefore spread over
 * several shards, each with its own cookie and limit. The cookies name no pool, so a pool's flow dump leaves them out.
 */
public final class ClientEntries {
    /** The number of shards of a pool, a power of two. */
    public static final int SHARDS = 64;

    /** The cookie bits that the shards of a pool share. */
    public static final long POOL_MASK = ~0xffL;

    /** The number of clients in a shard. */
    public static final int SHARD_LIMIT = 1024;

    /** The pool ID during a lookup. */
    static final Field POOL = Action.Conntrack.ZONE_REGISTER;

    /** The result of a lookup: the client's member. A lookup without an entry leaves it unchanged. */
    static final Field RECORDED = Field.REG4;

    /** Differs from all pool IDs, so that the shard does not follow from the slot. */
    static final int SHARD_BASIS = 0;

    private ClientEntries() {}

    /** Returns a client's shard. */
    public static int shard(IpAddress client) {
        return hash(SlotFunction.MULTIPATH, client, SHARD_BASIS, SHARDS);
    }

    /** Returns the switch's hash of a client address, below the given number. */
    static int hash(SlotFunction function, IpAddress client, int basis, int values) {
        var packet = new Tuple(client, client, Tuple.TCP, 1, 1);
        return SlotFormula.slot(function, HashFields.SOURCE_ADDRESS, packet, basis, values);
    }

    /** Returns the entry that the switch would learn for a client. */
    public static Flow flow(int pool, IpAddress client, int member, ClientAffinity affinity) {
        int seconds = Math.toIntExact(affinity.lifetime().toSeconds());
        return new Flow(
                ClientsPriority.LIFETIME
                        .plus(seconds)
                        .key(Headers.from(Headers.ip(client.family()), client).with(POOL, pool)),
                cookie(pool, shard(client)),
                List.of(Instruction.ApplyActions.of(new Action.SetField(RECORDED, member))),
                new Flow.Lifetime(0, seconds));
    }

    /** Returns the cookie of the entries in a shard. */
    public static long cookie(int pool, int shard) {
        return Cookie.of(Cookie.Kind.CLIENT, 0, pool << Byte.SIZE | shard);
    }

    /**
     * Returns the action that records the chosen member for the packet's client, or restarts the entry's timeout. A
     * learned flow keeps its first timeout, so the lifetime is also the priority: another lifetime makes another flow.
     *
     * @param stored the bit of the flags that shows success
     */
    static Action learn(int pool, int shard, IpFamily family, ClientAffinity affinity, long stored) {
        int seconds = Math.toIntExact(affinity.lifetime().toSeconds());
        return new Action.Learn(
                ClientsPriority.LIFETIME.plus(seconds).key(Headers.ip(family).with(POOL, pool)),
                cookie(pool, shard),
                List.of(Headers.source(family)),
                List.of(new Action.Move(ConnectionState.MEMBER, RECORDED)),
                seconds,
                Optional.of(new Action.Learn.Limit(
                        SHARD_LIMIT, ConnectionState.FLAGS.register(), Long.numberOfTrailingZeros(stored))));
    }

    /** Returns true if the flow belongs to the table that learns client entries. */
    public static boolean isLearning(Flow flow) {
        return flow.key().table() == PipelineTable.CLIENT_RECORD.id();
    }

    /** Returns true if the switch has that table, which its miss flow shows. */
    public static boolean areLearned(SwitchSnapshot snapshot) {
        return snapshot.shared().containsKey(PipelineTable.CLIENT_RECORD.missKey());
    }

    /** Returns the entry that a learned flow holds; empty for a flow of another form, or a forged IPv4-mapped source. */
    public static Optional<StoredClient> read(InstalledFlow installed) {
        Flow flow = installed.flow();
        Match match = flow.key().match();
        Optional<IpAddress> client = match.term(Field.IPV4_SRC)
                .<IpAddress>map(term -> new Ipv4Address((int) term.value()))
                .or(() -> match.term(Field.IPV6_SRC)
                        .flatMap(term -> IpAddress.tryOfBytes(ByteBuffer.allocate(2 * Long.BYTES)
                                .putLong(term.high())
                                .putLong(term.value())
                                .array())));
        if (flow.instructions().size() == 1
                && flow.instructions().getFirst() instanceof Instruction.ApplyActions(List<Action> actions)
                && actions.getFirst() instanceof Action.SetField member) {
            int pool = Cookie.object(flow.cookie()) >>> Byte.SIZE;
            return client.map(address -> new StoredClient(
                    ConnectionEntry.ofClient(pool, address, (int) member.value()), installed.packets()));
        }
        return Optional.empty();
    }
}
