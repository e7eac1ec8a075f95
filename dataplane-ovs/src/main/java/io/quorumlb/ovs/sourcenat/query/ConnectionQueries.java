package io.quorumlb.ovs.sourcenat.query;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CLIENT_FIN;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CLOSED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.MEMBER_FIN;

import io.quorumlb.net.ConnectionFilter;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.copy.Announcer;
import io.quorumlb.ovs.sourcenat.query.ListedConnection.State;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Runs the operators' queries in turns, at the pace of the other listings. */
public final class ConnectionQueries implements AutoCloseable {
    public static final int RUNNING_MAX = 8;

    /** About 2,000 entries. */
    private static final int BATCHES_PER_STEP = 12;

    private record Running(
            ConnectionQuery query,
            NatTable.Listing listing,
            ConnectionPage page,
            long deadline,
            CompletableFuture<ConnectionQuery.Result> result) {}

    private final NatContext context;
    private final Announcer announcer;
    private final ArrayDeque<Running> running = new ArrayDeque<>();

    public ConnectionQueries(NatContext context, Announcer announcer) {
        this.context = context;
        this.announcer = announcer;
    }

    /** See {@link NatReplicator#query}. */
    public CompletableFuture<ConnectionQuery.Result> start(ConnectionQuery query) throws DatapathException {
        var result = new CompletableFuture<ConnectionQuery.Result>();
        if (running.size() >= RUNNING_MAX) {
            fail(result, "it is running %d queries, which is the limit; retry later".formatted(RUNNING_MAX));
            return result;
        }
        var page = new ConnectionPage(query);
        if (query.filter().isExact()) {
            context.table().recentlyClosed(connection -> matchesPorts(query.filter(), connection)).stream()
                    .map(this::describe)
                    .filter(connection -> connection.listener() != 0)
                    .forEach(page::offer);
        }
        long deadline = context.now() + ConnectionQuery.TIME_MAX.toNanos();
        running.add(new Running(query, new FilteredListing(context, query.filter()), page, deadline, result));
        return result;
    }

    private static boolean matchesPorts(ConnectionFilter filter, NatConnection connection) {
        return filter.clientPort() == connection.client().request().sourcePort()
                || filter.sourcePort() == connection.reply().destinationPort();
    }

    /** Advances one query. Returns true if it has. */
    public boolean step() throws DatapathException {
        Running next = running.peek();
        if (next == null) {
            return false;
        }
        if (context.now() - next.deadline() > 0) {
            fail(
                    next.result(),
                    "its table was not listed within %d s; filter by one member, or by an address and port"
                            .formatted(ConnectionQuery.TIME_MAX.toSeconds()));
        }
        // A stamp causes a copy, so those batches are as expensive as the announcer's.
        int batches = next.query().stamping() ? BATCHES_PER_STEP / 2 : BATCHES_PER_STEP;
        for (int batch = 0; batch < batches && !next.result().isDone(); batch++) {
            visit(next, next.listing().next());
            if (next.listing().isDone()) {
                finish(next);
            }
        }
        running.remove();
        if (next.result().isDone()) {
            next.listing().close();
        } else {
            running.add(next);
        }
        return true;
    }

    /** An index that lacks connections must not report that there are none. */
    private void finish(Running done) {
        ConnectionQuery.Result result = done.page().result(context.stamp());
        if (result.page().isEmpty() && context.table().hasPendingLoss()) {
            fail(done.result(), "its switch has lost reports of connections; retry later");
        } else {
            done.result().complete(result);
        }
    }

    /** The source port takes a lookup, which most connections are spared. */
    private void visit(Running current, List<ClientSide> batch) throws DatapathException {
        ConnectionFilter filter = current.query().filter();
        ConnectionPage page = current.page();
        List<ClientSide> wanted = new ArrayList<>();
        for (ClientSide client : batch) {
            if (isOpen(client) || filter.isExact()) {
                if (filter.restrictsSource()
                        || filter.isExact()
                        || page.mayContain(client.request())
                        || (current.query().stamping() && !client.state().isCopied())) {
                    wanted.add(client);
                } else {
                    page.count(client.state().isCopied());
                }
            }
        }
        List<ClientSide> young = new ArrayList<>();
        for (Optional<NatConnection> found : context.table().complete(wanted)) {
            if (found.isPresent()) {
                ListedConnection connection = describe(found.get());
                page.offer(connection);
                if (!connection.copied() && connection.state().isOpen() && connection.matches(filter)) {
                    young.add(found.get().client());
                }
            }
        }
        if (current.query().stamping() && !young.isEmpty()) {
            stamp(young);
        }
    }

    /** The announcer may have stamped a connection since the kernel listed it. */
    private void stamp(List<ClientSide> young) throws DatapathException {
        var _ = announcer.announce(
                context
                        .table()
                        .clientSides(young.stream().map(ClientSide::request).toList())
                        .stream()
                        .flatMap(Optional::stream)
                        .filter(client ->
                                !client.state().isCopied() && state(client).isOpen())
                        .toList());
    }

    /** A single exchange with port 53 or 123 is never reported, and does not count as a flow. */
    private static boolean isOpen(ClientSide client) {
        return state(client).isOpen() && (client.isTcp() || client.state().isCopied() || client.is(CARRIED));
    }

    private ListedConnection describe(NatConnection connection) {
        ClientSide client = connection.client();
        return new ListedConnection(
                new ListedConnection.Key(client.request(), connection.reply()),
                context.scope().listenerId(client.request()),
                client.member(),
                state(client),
                client.state().isCopied());
    }

    private static State state(ClientSide client) {
        return switch (client.mark() & CLOSED) {
            case CLOSED -> State.CLOSED;
            case CLIENT_FIN -> State.CLIENT_CLOSED;
            case MEMBER_FIN -> State.MEMBER_CLOSED;
            default -> client.established() ? State.ESTABLISHED : State.HANDSHAKE;
        };
    }

    private static void fail(CompletableFuture<?> result, String reason) {
        result.completeExceptionally(new DatapathException(DatapathException.Outcome.UNREACHABLE, reason));
    }

    @Override
    public void close() {
        for (Running query : running) {
            query.listing().close();
            fail(query.result(), "its switch has failed during the listing");
        }
        running.clear();
    }
}
