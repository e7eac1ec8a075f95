package io.quorumlb.ovs.sourcenat.log;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;

import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.context.NatScope;
import io.quorumlb.ovs.sourcenat.copy.Announcer;
import io.quorumlb.ovs.sourcenat.log.LogRecord.End;
import io.quorumlb.ovs.sourcenat.log.LogRecord.Event;
import io.quorumlb.ovs.sourcenat.log.LogRecord.Reason;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.Fins;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Derives the records of the connection log from the reports of the switch and from the controller's own writes. It only
 * reads the table: once per new connection, for its source port.
 *
 * <p>A connection that is never copied gets one record, at its end. Every node follows the copied ones, so that it can
 * continue their log after a failover, but only the node that responds for the source address writes their end.
 */
public final class ConnectionRecorder {
    /** About 65 MB of heap. A further lasting connection is logged when it opens, and its end counts as lost. */
    static final int LASTING_MAX = 1 << 18;

    private static final int FOLLOWED_MAX = LASTING_MAX + Announcer.WAITING_MAX;
    private static final int REVIEWS_PER_STEP = 1024;

    /** Also the age at which a connection without a stamp may have lost the report of its end. */
    private static final long SWEEP_PERIOD = TimeUnit.SECONDS.toNanos(10);

    /** A connection whose source port is yet to be looked up, and the open one that had its request before. */
    private record Opening(
            LoggedConnection connection, @Nullable LoggedConnection earlier) {}

    private final NatContext context;
    private final NatTable table;
    private final ConnectionLog log;
    private final Map<Tuple, LoggedConnection> followed = new HashMap<>();

    /** The reports of the running poll that open a connection. Invariant: parallel to {@link #openings}. */
    private final List<ClientSide> reports = new ArrayList<>();

    private final List<Opening> openings = new ArrayList<>();

    /** The connections that the running poll has closed. They stay followed until its end, to absorb repeated reports. */
    private final List<LoggedConnection> closed = new ArrayList<>();

    /** The connections to look up, because they may be gone or this node has taken them over. */
    private final ArrayDeque<LoggedConnection> reviews = new ArrayDeque<>();

    private final List<LogRecord> records = new ArrayList<>();
    private Optional<LoggedServices> services = Optional.empty();
    private int listing;
    private int finishedListing;
    private long sweepAt;
    private long now;
    private long epochMillis;

    public ConnectionRecorder(NatContext context, NatTable table, ConnectionLog log) {
        this.context = context;
        this.table = table;
        this.log = log;
        sweepAt = context.now();
        startPoll();
    }

    /** A connection is followed to its end even if its service is no longer logged, or no longer exists. */
    private boolean isOff() {
        return services.isEmpty() && followed.isEmpty();
    }

    /** Returns false if there is nothing to do. Reading the clocks once for many connections saves two calls for each. */
    private boolean begin() {
        if (isOff()) {
            return false;
        }
        now = context.now();
        epochMillis = log.millis();
        return true;
    }

    /** Precedes the reports of a poll. */
    public void startPoll() {
        boolean wasOn = services.isPresent();
        services = log.services();
        if (begin() && !wasOn && services.isPresent()) {
            records.add(new LogRecord.Gap(epochMillis, Reason.STARTED, 0));
        }
    }

    /** Notes a change that a packet has made. */
    public void onReport(ClientSide report) {
        if (isOff()) {
            return;
        }
        LoggedConnection known = followed.get(report.request());
        if (report.is(CARRIED) && !report.state().isCopied() && (known == null || report.fins() == Fins.NONE)) {
            LoggedConnection earlier = known == null || known.end != null ? null : known;
            LoggedConnection opened = create(report, now);
            if (opened != null && (known != null || followed.size() < FOLLOWED_MAX)) {
                followed.put(opened.request, opened);
                reports.add(report);
                openings.add(new Opening(opened, earlier));
                known = opened;
            } else if (opened != null && report.state().isClosed()) {
                log.countLost(1);
            }
        }
        if (known != null && known.end == null && observe(known, report)) {
            closed.add(known);
        }
    }

    /**
     * Follows the reports of a poll.
     *
     * @param complete false if some were lost
     */
    public void finishPoll(boolean complete) throws DatapathException {
        if (isOff()) {
            return;
        }
        if (!complete) {
            records.add(new LogRecord.Gap(epochMillis, Reason.REPORTS_LOST, 0));
            log.countLost(1);
        }
        if (!reports.isEmpty()) {
            Iterator<Optional<NatConnection>> found =
                    table.completeReported(reports).iterator();
            openings.forEach(opening -> resolve(opening, found.next()));
            reports.clear();
            openings.clear();
        }
        for (LoggedConnection connection : closed) {
            if (connection.reply == null) {
                log.countLost(1);
            } else {
                finish(connection);
            }
        }
        closed.clear();
    }

    private void resolve(Opening opening, Optional<NatConnection> found) {
        LoggedConnection connection = opening.connection();
        if (found.isPresent()) {
            connection.reply = found.get().reply();
        } else {
            // Its stamp or its end causes another lookup.
            followed.remove(connection.request, connection);
        }
        LoggedConnection earlier = opening.earlier();
        if (earlier != null && earlier.reply != null) {
            if (earlier.firstFin == Fins.NONE && earlier.reply.equals(connection.reply)) {
                connection.inherit(earlier);
            } else {
                finish(earlier, End.UNKNOWN);
            }
        }
    }

    /** Logs a member's failure to accept a handshake. {@code asked} leads from the client to that member. */
    public void onFailedAttempt(Tuple request, Tuple asked, int member, boolean refused) {
        services.flatMap(logged -> logged.find(context.scope().listenerId(request), member))
                .ifPresent(names -> records.add(new LogRecord.Retry(log.millis(), names, request, asked, refused)));
    }

    /** Notes the controller's changes: the stamp of a connection that has lasted, and the FINs that a peer has seen. */
    public void onUpdated(List<NatTable.Change> changes) throws DatapathException {
        if (!begin()) {
            return;
        }
        List<ClientSide> unknown = new ArrayList<>();
        for (NatTable.Change change : changes) {
            ClientSide client = change.after();
            LoggedConnection known = followed.get(client.request());
            boolean stamped =
                    change.before().state().awaitsStamp() && client.state().isCopied();
            if (known == null) {
                if (stamped && names(client).isPresent()) {
                    unknown.add(client);
                }
            } else if (stamped) {
                onStamped(known, client);
            } else if (observe(known, client)) {
                finish(known);
            }
        }
        for (Optional<NatConnection> found : table.complete(unknown)) {
            found.map(this::follow)
                    .ifPresent(connection -> onStamped(connection, found.get().client()));
        }
    }

    private void onStamped(LoggedConnection connection, ClientSide client) {
        connection.onCopied(client.stamp());
        connection.listing = listing;
        if (!connection.written) {
            write(connection, Event.OPEN);
        }
        if (followed.size() > LASTING_MAX) {
            followed.remove(connection.request);
            log.countLost(1);
        }
    }

    /** Notes the copies that the controller has stored, unless the table has rejected them. */
    public void onCreated(List<NatConnection> copies, List<NatConnection> rejected) {
        if (begin()) {
            Set<NatConnection> absent = new HashSet<>(rejected);
            copies.stream()
                    .filter(copy -> copy.client().state().isCopied() && !absent.contains(copy))
                    .forEach(this::onSeen);
        }
    }

    private void onSeen(NatConnection seen) {
        ClientSide client = seen.client();
        LoggedConnection known = followed.get(client.request());
        if (known != null && !known.reply().equals(seen.reply())) {
            finish(known, End.UNKNOWN);
            known = null;
        }
        if (known == null && client.state().isLasting() && followed.size() < LASTING_MAX) {
            known = follow(seen);
        }
        if (known != null) {
            confirm(known, client);
        }
    }

    /** Notes that the cluster has ended connections. */
    public void onDeleted(List<ClientSide> clients) {
        for (ClientSide client : begin() ? clients : List.<ClientSide>of()) {
            LoggedConnection known = followed.get(client.request());
            if (known != null) {
                NatScope scope = context.scope();
                boolean byOperator = client.state().isCopied()
                        && scope.isReset(
                                scope.rules().resets(), scope.copy(new NatConnection(client, known.reply()), false));
                finish(known, observe(known, client) ? known.end() : byOperator ? End.OPERATOR : End.EVICTED);
            }
        }
    }

    /** Notes that newer connections of other nodes have taken the ports of some. */
    public void onDisplaced(List<ClientSide> clients) {
        for (ClientSide client : begin() ? clients : List.<ClientSide>of()) {
            LoggedConnection known = followed.get(client.request());
            if (known != null) {
                finish(known, observe(known, client) ? known.end() : End.UNKNOWN);
            }
        }
    }

    /** Starts a listing of all copied connections. */
    public void startListing() {
        listing++;
    }

    /** Confirms listed connections. An unknown one is read again, because it may have closed since it was listed. */
    public void onListed(List<ClientSide> batch) throws DatapathException {
        if (!begin()) {
            return;
        }
        List<Tuple> unknown = new ArrayList<>();
        for (ClientSide client : batch) {
            LoggedConnection known = followed.get(client.request());
            if (known != null) {
                // A review reads a closed one again, because the listed entry may be its predecessor.
                known.listing = client.state().isClosed() ? known.listing : listing;
            } else if (client.state().isLasting()
                    && followed.size() < LASTING_MAX
                    && names(client).isPresent()) {
                unknown.add(client.request());
            }
        }
        table.byRequest(unknown).forEach(found -> found.ifPresent(this::onSeen));
    }

    public void finishListing() {
        finishedListing = listing;
        sweepAt = context.now();
    }

    /** Notes new rules, which may have given this node another's source address. */
    public void onChange(NatScope before) {
        NatScope scope = context.scope();
        if (!followed.isEmpty()
                && scope.sources().stream()
                        .anyMatch(source -> scope.respondsFor(source) && !before.respondsFor(source))) {
            sweepAt = context.now();
        }
    }

    /** Reviews some connections, and queues the records so far. Returns true if more reviews are due. */
    public boolean step() throws DatapathException {
        if (begin()) {
            if (reviews.isEmpty() && now - sweepAt >= 0) {
                sweepAt = now + SWEEP_PERIOD;
                followed.values().stream().filter(this::needsReview).forEach(reviews::add);
            }
            if (!reviews.isEmpty()) {
                review();
            }
        } else {
            reviews.clear();
        }
        flush();
        return !reviews.isEmpty();
    }

    /** Queues the records so far. */
    public void flush() {
        if (!records.isEmpty()) {
            log.offer(records);
            records.clear();
        }
    }

    private boolean needsReview(LoggedConnection connection) {
        return connection.copied
                ? connection.listing - finishedListing < 0 || (!connection.written && isResponsible(connection))
                : now - connection.startedAt > SWEEP_PERIOD;
    }

    @SuppressWarnings("ReferenceEquality") // another connection may have the request by now
    private void review() throws DatapathException {
        List<LoggedConnection> due = new ArrayList<>();
        while (due.size() < REVIEWS_PER_STEP && !reviews.isEmpty()) {
            LoggedConnection next = reviews.remove();
            if (followed.get(next.request) == next) {
                due.add(next);
            }
        }
        Iterator<Optional<ClientSide>> found = table.clientSides(
                        due.stream().map(connection -> connection.request).toList())
                .iterator();
        for (LoggedConnection connection : due) {
            found.next()
                    .ifPresentOrElse(
                            client -> confirm(connection, client),
                            () -> finish(connection, connection.copied ? End.EXPIRED : End.UNKNOWN));
        }
    }

    /** Applies the current entry of a connection. */
    private void confirm(LoggedConnection connection, ClientSide client) {
        connection.listing = listing;
        if (client.state().isCopied()) {
            connection.onCopied(client.stamp());
        }
        if (observe(connection, client)) {
            finish(connection);
        } else if (connection.copied && !connection.written && isResponsible(connection)) {
            write(connection, Event.RESUME);
        }
    }

    /** Applies the FINs of an entry. Returns true if they end the connection. */
    private boolean observe(LoggedConnection connection, ClientSide client) {
        Fins fins = client.fins();
        if (fins != Fins.BOTH) {
            connection.firstFin = connection.firstFin == Fins.NONE ? fins : connection.firstFin;
            return false;
        }
        if (client.wasReset()) {
            connection.end = End.RESET;
        } else if (connection.firstFin != Fins.NONE) {
            connection.end = connection.firstFin == Fins.CLIENT ? End.CLIENT_CLOSED : End.MEMBER_CLOSED;
        } else {
            // A peer that has evicted the connection reports both FINs.
            connection.end = context.scope().keeps(client) ? End.CLOSED : End.EVICTED;
        }
        return true;
    }

    /** Follows a copied connection, which has started shortly before its stamp. Returns null if it is not logged. */
    private @Nullable LoggedConnection follow(NatConnection found) {
        ClientSide client = found.client();
        long age = context.nanosSince(client.stamp()) + (client.isTcp() ? Announcer.DELAY : 0);
        LoggedConnection connection = create(client, now - age);
        if (connection != null) {
            connection.reply = found.reply();
            followed.put(connection.request, connection);
        }
        return connection;
    }

    private @Nullable LoggedConnection create(ClientSide client, long startedAt) {
        Optional<LoggedServices.Names> names = names(client);
        return names.isPresent() ? new LoggedConnection(client.request(), names.get(), startedAt) : null;
    }

    private Optional<LoggedServices.Names> names(ClientSide client) {
        return services.isEmpty() || client.member() == 0
                ? Optional.empty()
                : services.get().find(context.scope().listenerId(client.request()), client.member());
    }

    /** No node responds for a source address that was removed, so those that have logged its connections end them. */
    private boolean isResponsible(LoggedConnection connection) {
        NatScope scope = context.scope();
        return !connection.copied
                || scope.respondsFor(connection.source())
                || (connection.written && !scope.sources().contains(connection.source()));
    }

    private void finish(LoggedConnection connection, End end) {
        connection.end = end;
        finish(connection);
    }

    private void finish(LoggedConnection connection) {
        followed.remove(connection.request, connection);
        if (isResponsible(connection)) {
            write(connection, Event.CLOSE);
        }
    }

    private void write(LoggedConnection connection, Event event) {
        connection.written = true;
        records.add(connection.record(event, epochMillis, now));
    }
}
