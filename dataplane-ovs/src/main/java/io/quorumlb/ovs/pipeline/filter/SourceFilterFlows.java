package io.quorumlb.ovs.pipeline.filter;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.PrefixSet;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.PrefixFlows;
import io.quorumlb.ovs.pipeline.filter.Priorities.PrefixesPriority;
import io.quorumlb.ovs.pipeline.filter.Priorities.SourceFilterPriority;
import io.quorumlb.ovs.pipeline.intent.SourceFilters;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.Feature;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.match.RegisterFlags;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Tables 120 and 121: apply a listener's allow and deny lists. A filtered listener's packets pass table 8 twice. The
 * first pass looks up the lists, so a dropped packet reaches neither conntrack nor a meter. In the second, {@code
 * reg3} already holds the listener.
 *
 * <p>A packet needs a positive result from each list. If a list's flows are missing, the listener is closed.
 */
public final class SourceFilterFlows {
    private static final RegisterFlags RESULT = RegisterFlags.of(PrefixFlows.REGISTER);
    private static final int UNLISTED = PrefixFlows.LISTED << 1;
    private static final int ALLOWED = PrefixFlows.LISTED << 2;

    private SourceFilterFlows() {}

    /** Adds the flows of the lists, which all listeners share. */
    public static void addShared(SourceFilters filters, FlowList flows) {
        if (filters.listeners().isEmpty()) {
            return;
        }
        flows.addTables(Feature.FILTER);
        flows.add(
                SourceFilterPriority.PASS,
                RESULT.on(ALLOWED | UNLISTED).match(),
                Cookie.of(Cookie.Kind.SOURCE_FILTER, 0, 0),
                Instruction.ApplyActions.of(
                        new Action.SetField(RESULT.register(), 0), new Action.Resubmit(PipelineTable.LISTENER.id())));
        SortedMap<Long, PrefixSet> byCookie = new TreeMap<>();
        filters.lists().forEach((id, prefixes) -> {
            long cookie = Cookie.of(Cookie.Kind.PREFIX, 0, id);
            byCookie.put(cookie, prefixes);
            flows.add(
                    PrefixesPriority.UNLISTED,
                    list(id).match(),
                    cookie,
                    Instruction.ApplyActions.of(RESULT.on(UNLISTED).set()));
        });
        flows.setPrefixes(new PrefixFlows(byCookie));
    }

    private static RegisterFlags list(int id) {
        return RESULT.off(PrefixFlows.LIST_BITS).on(id);
    }

    /** Puts a listener's filter before one of its matches in table 8, and returns the match for the packets that pass. Both flows have the listener's priority. */
    public static Match guard(
            SourceFilters.Filter filter, ServedListener listener, Priority priority, Match packets, FlowList flows) {
        List<Action> actions = new ArrayList<>(List.of(new Action.SetField(Field.REG3, listener.id())));
        filter.allow()
                .ifPresentOrElse(
                        id -> {
                            actions.addAll(lookUp(id));
                            actions.add(new Action.Move(
                                    RESULT.register(),
                                    Integer.numberOfTrailingZeros(PrefixFlows.LISTED),
                                    RESULT.register(),
                                    Integer.numberOfTrailingZeros(ALLOWED),
                                    1));
                        },
                        () -> actions.add(RESULT.on(ALLOWED).set()));
        actions.addAll(filter.deny()
                .map(SourceFilterFlows::lookUp)
                .orElse(List.of(RESULT.on(UNLISTED).set())));
        flows.add(
                priority,
                packets.with(Field.REG3, 0),
                cookie(Cookie.Kind.SOURCE_FILTER, listener),
                new Instruction.ApplyActions(actions),
                goTo(PipelineTable.SOURCE_FILTER));

        Match ofListener = Match.of().with(Field.REG3, listener.id());
        if (filter.deny().isPresent()) {
            flows.add(
                    SourceFilterPriority.DENIED,
                    RESULT.off(UNLISTED).in(ofListener),
                    cookie(Cookie.Kind.DENIED, listener));
        }
        if (filter.allow().isPresent()) {
            flows.add(SourceFilterPriority.NOT_ALLOWED, ofListener, cookie(Cookie.Kind.NOT_ALLOWED, listener));
        }
        return packets.with(Field.REG3, listener.id());
    }

    private static List<Action> lookUp(int id) {
        return List.of(
                list(id).off(PrefixFlows.LISTED | UNLISTED).set(), new Action.Resubmit(PipelineTable.PREFIXES.id()));
    }

    private static long cookie(Cookie.Kind kind, ServedListener listener) {
        return Cookie.of(kind, listener.poolId(), listener.id());
    }

    /** Returns the kind of the flow that drops a client's packets; empty if they pass. */
    public static Optional<Cookie.Kind> predictDrop(SwitchIntent intent, ServedListener listener, IpAddress client) {
        Predicate<Integer> listed = id -> intent.filters()
                .lists()
                .getOrDefault(id, PrefixSet.EMPTY)
                .match(client)
                .isPresent();
        return intent.filters()
                .of(listener)
                .flatMap(filter -> filter.deny()
                        .filter(listed)
                        .map(_ -> Cookie.Kind.DENIED)
                        .or(() -> filter.allow().filter(listed.negate()).map(_ -> Cookie.Kind.NOT_ALLOWED)));
    }
}
