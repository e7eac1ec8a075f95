package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Span.SECOND;

import io.quorumlb.storm.history.Connection;
import io.quorumlb.storm.history.Connection.Transport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * In a pool with client affinity, the client's new connections change their member only for a cause in
 * docs/configuration/affinity.md. A storm has one client address.
 */
final class AffinityRule {
    /** A node that fails may take with it the clients that it recorded in this time. */
    private static final long YOUNG = 5 * SECOND;

    /** A node may keep a silent UDP flow for its idle timeout and half a minute. */
    private static final long UDP_MEMORY = 120 * SECOND;

    private final Run run;
    private final Causes causes;
    private final List<Finding> findings = new ArrayList<>();

    private AffinityRule(Run run, Causes causes) {
        this.run = run;
        this.causes = causes;
    }

    static List<Finding> check(Run run) {
        return run.listeners.stream()
                .filter(causes -> causes.service().ever(pool -> pool.getAffinityTimeoutMillis() > 0))
                .flatMap(causes -> new AffinityRule(run, causes).check().stream())
                .toList();
    }

    private List<Finding> check() {
        List<Contact> contacts = newConnections().stream()
                .flatMap(Contact::first)
                .filter(contact -> contact.time().length() < SECOND)
                .toList();
        long since = 0;
        long reported = -Span.NEVER;
        for (int i = 1; i < contacts.size(); i++) {
            Contact before = contacts.get(i - 1);
            Contact after = contacts.get(i);
            if (!before.host().equals(after.host())) {
                Span time = new Span(before.time().from(), after.time().to());
                Optional<String> cause = find(before.host(), after.host(), time, since);
                cause.ifPresent(name -> run.explain("changes of a client's member: " + name));
                if (cause.isEmpty() && time.from() > reported + Bounds.UDP_LEARNING) {
                    reported = time.from();
                    findings.add(new Finding(
                            Rule.AFFINITY,
                            "the client of %s changed its member without an allowed cause"
                                    .formatted(String.join(", ", causes.service().pools)),
                            List.of(before.step(), after.step()),
                            Optional.of(time)));
                }
                since = time.to();
            }
        }
        return findings;
    }

    /** A UDP socket that gets the port of a recent flow continues that flow, on its member. */
    private List<Connection> newConnections() {
        Map<String, Long> lastUse = new HashMap<>();
        List<Connection> opened = new ArrayList<>();
        for (Connection connection : causes.service().poolConnections()) {
            Long before = connection.transport() == Transport.UDP
                    ? lastUse.put(connection.listener() + connection.source(), connection.end())
                    : null;
            if (before == null || connection.at() - before > UDP_MEMORY) {
                opened.add(connection);
            }
        }
        return opened;
    }

    /** Returns the cause of a change. While the nodes learn of a member's loss, the client can also return to it. */
    private Optional<String> find(String from, String to, Span time, long since) {
        if (isLost(from, time) || isLeaving(to, time)) {
            return Optional.of("member lost");
        }
        if (causes.members().mayBeEmpty(time.from()) || causes.members().mayBeEmpty(time.to())) {
            return Optional.of("no healthy member");
        }
        Span recorded = new Span(since, since + YOUNG);
        if (run.nodes.all().stream()
                .anyMatch(fault -> !fault.staysInStep()
                        && recorded.overlapsAny(run.nodes.inTraffic(fault, fault.span()))
                        && causes.paths().carriesNew(fault.node(), recorded)
                        && fault.span().widen(0, Bounds.LEAVING).overlaps(time))) {
            return Optional.of("node failed while the client was new");
        }
        if (run.nodes.of(NodeFaults.SWITCH_LOST).stream()
                .flatMap(loss -> run.nodes.secondFailures(loss).stream())
                .anyMatch(failure ->
                        failure.span().overlaps(time) && (!failure.intactNode() || recorded.to() >= failure.since()))) {
            return Optional.of("second node failure");
        }
        return run.nodes.noNodeLeft().stream()
                        .anyMatch(span -> span.widen(0, Bounds.LEAVING).overlaps(time))
                ? Optional.of("no node left")
                : Optional.empty();
    }

    private boolean isLost(String host, Span time) {
        return time.overlapsAny(causes.members().ineligible(host))
                || causes.service().during(time.widen(Bounds.UDP_LEARNING, 0)).stream()
                        .anyMatch(settings -> !settings.present().contains(host));
    }

    /** Returns true if only some nodes may know of a member's loss. One that is added or recovers gets no client. */
    private boolean isLeaving(String host, Span time) {
        List<Boolean> present = causes.service().during(time.widen(Bounds.UDP_LEARNING, 0)).stream()
                .map(settings -> settings.present().contains(host))
                .toList();
        return present.indexOf(true) < present.lastIndexOf(false)
                || time.overlapsAny(causes.members().leaving(host));
    }
}
