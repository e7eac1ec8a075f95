package io.quorumlb.storm.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.ListServicesResponse;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.history.Event;
import io.quorumlb.storm.history.History;
import io.quorumlb.storm.history.HostLoad;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Edits histories, and asserts their results. Times are in seconds. */
final class Edits {
    private Edits() {}

    static History map(History history, UnaryOperator<Event> edit) {
        return new History(history.start(), history.events().stream().map(edit).toList());
    }

    static History remove(History history, Predicate<Event> unwanted) {
        return new History(
                history.start(),
                history.events().stream().filter(unwanted.negate()).toList());
    }

    /** Edits the responses of one type to the calls that start in a time. */
    static <B extends Message.Builder> History responses(
            History history, double from, double to, Class<B> type, Consumer<B> edit) {
        return map(history, event -> {
            if (event instanceof Call call
                    && isWithin(call, from, to)
                    && call.response().isPresent()) {
                Message.Builder builder = call.response().get().toBuilder();
                if (type.isInstance(builder)) {
                    edit.accept(type.cast(builder));
                    return Call.ok(call.at(), call.end(), call.client(), call.node(), call.request(), builder.build());
                }
            }
            return event;
        });
    }

    static History clusters(History history, double from, double to, Consumer<GetClusterStatusResponse.Builder> edit) {
        return responses(history, from, to, GetClusterStatusResponse.Builder.class, edit);
    }

    /** Makes the nodes report another leader from a time on. */
    static History elected(History history, double from, String leader) {
        return clusters(
                history,
                from,
                Span.NEVER / (double) Span.SECOND,
                status -> status.getNodesBuilderList()
                        .forEach(node ->
                                node.getReportBuilder().setLeader(leader).setTerm(2)));
    }

    static History services(History history, double from, double to, Consumer<ServiceStatus.Builder> edit) {
        return responses(
                history,
                from,
                to,
                ListServicesResponse.Builder.class,
                response -> edit.accept(response.getServicesBuilder(0)));
    }

    static History overloaded(History history, double from, double to) {
        return map(
                history,
                event -> event instanceof HostLoad load && isWithin(load, from, to)
                        ? new HostLoad(load.at(), load.end(), load.source(), 400_000, load.cpuPressure())
                        : event);
    }

    static boolean isWithin(Event event, double from, double to) {
        return new Span(Scenario.micros(from), Scenario.micros(to)).contains(event.at());
    }

    static void assertValid(History history) {
        Result result = Checker.check(history);
        assertEquals(Verdict.VALID, result.verdict(), result::toString);
    }

    /** Asserts that a rule is violated with a message that contains a text, and returns that finding. */
    static Finding assertViolates(Rule rule, String message, History history) {
        Result result = Checker.check(history);
        assertEquals(Verdict.INVALID, result.verdict(), result::toString);
        return result.violations().stream()
                .filter(finding -> finding.rule() == rule && finding.message().contains(message))
                .findFirst()
                .orElseThrow(
                        () -> new AssertionError("no violation of " + rule + " with '" + message + "' in " + result));
    }

    /** Asserts that a rule finds nothing, and that a cause explains some client errors. */
    static void assertAllowed(Rule rule, String cause, History history) {
        Result result = Checker.check(history);
        assertEquals(
                List.of(),
                result.violations().stream()
                        .filter(finding -> finding.rule() == rule)
                        .toList());
        assertTrue(result.explained().keySet().stream().anyMatch(key -> key.endsWith(cause)), result::toString);
    }
}
