package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.ForwardingText;
import io.quorumlb.lbctl.output.MonitorText;
import io.quorumlb.lbctl.output.NameList;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.TimersText;
import io.quorumlb.lbctl.output.View;
import io.quorumlb.proto.v1.Evidence;
import io.quorumlb.proto.v1.ExplainMemberResponse;
import io.quorumlb.proto.v1.GenerationCause;
import io.quorumlb.proto.v1.Health;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberRetries;
import io.quorumlb.proto.v1.MemberTurn;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.NodeProbes;
import io.quorumlb.proto.v1.ObserverView;
import io.quorumlb.proto.v1.ProbeOutcome;
import io.quorumlb.proto.v1.Suspicion;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Shows the explanation of a member's state, one fact per line. */
final class ExplainView implements View<ExplainMemberResponse> {
    /** Returns the explanations of all ports of a member, the one with the least effective weight first. */
    static List<ExplainMemberResponse> worstFirst(ExplainMemberResponse response) {
        return Stream.concat(Stream.of(response), response.getOtherPortsList().stream())
                .sorted(Comparator.comparingInt(ExplainMemberResponse::getEffectiveWeight))
                .toList();
    }

    @Override
    public void show(ExplainMemberResponse response, Page page) {
        List<ExplainMemberResponse> ports = worstFirst(response);
        showDetails(ports.getFirst(), page);
        if (ports.size() > 1) {
            page.blankLine().line("other ports:");
            ports.stream().skip(1).forEach(port -> showOtherPort(port, page));
        }
        page.blankLine().line("reported by %s".formatted(response.getAnsweredBy()));
    }

    private static void showOtherPort(ExplainMemberResponse port, Page page) {
        page.line(headline(port));
        port.getObserversList().stream()
                .filter(observer -> observer.getProbes().hasRetries())
                .forEach(observer -> page.line("  retries on %s: %s"
                        .formatted(
                                observer.getObserver(),
                                describeRetries(observer.getProbes().getRetries()))));
    }

    private static Cell headline(ExplainMemberResponse response) {
        Member member = response.getMember();
        return new Cell(
                "%s/%s (%s) has effective weight %d of %d in generation %d"
                        .formatted(
                                member.getPool(),
                                member.getName(),
                                member.getAddress(),
                                response.getEffectiveWeight(),
                                member.getWeight(),
                                response.getGeneration()),
                response.getEffectiveWeight() > 0 ? Cell.Tone.GOOD : Cell.Tone.BAD);
    }

    private static void showDetails(ExplainMemberResponse response, Page page) {
        Member member = response.getMember();
        page.line(headline(response));
        page.line("reason: " + response.getRulingDetail());
        if (!ForwardingText.isNat(response.getForwardingValue())) {
            page.line("forwarding: %s%s"
                    .formatted(
                            ForwardingText.name(response.getForwardingValue()),
                            response.getRouter().isEmpty() ? "" : ", through router " + response.getRouter()));
        }
        if (response.hasBalance()) {
            BalanceText.show(response.getBalance(), page);
        }
        TimersText.describe(response.getTimers()).forEach(phrase -> page.line(new Cell(phrase, Cell.Tone.WARNING)));
        page.line("votes: %d up, %d down, %d missing or older than %s; a majority is %d"
                .formatted(
                        response.getVotesUp(),
                        response.getVotesDown(),
                        response.getVotesStale(),
                        DurationText.ofMillis(Integer.toUnsignedLong(response.getFreshForMillis())),
                        response.getMajority()));
        if (response.getPenalty() > 0) {
            page.line(String.format(
                    Locale.ROOT,
                    "flap penalty: %.0f%s; held down above %d, released below %d",
                    response.getPenalty(),
                    response.getHeldDown() ? ", held down" : "",
                    response.getFlapLimit(),
                    response.getFlapReuse()));
        }
        response.getHoldsList()
                .forEach(hold -> page.line(new Cell(
                        "change held by a pool guard: %s: %s".formatted(hold.getCode(), hold.getDetail()),
                        Cell.Tone.WARNING)));
        if (response.hasNextEffectiveWeight() && response.getNextEffectiveWeight() != response.getEffectiveWeight()) {
            page.line("effective weight in the next generation: " + response.getNextEffectiveWeight());
        }
        showLastChange(response, page);
        if (response.hasMonitor()) {
            page.line(describeProbe(response));
        }
        if (response.getProbedVipsCount() > 0 && response.getVotesDown() > 0) {
            page.line(ForwardingText.setupHint(member.getPool()));
        }
        response.getObserversList().forEach(observer -> showObserver(response, observer, page));
    }

    private static String describeProbe(ExplainMemberResponse response) {
        HealthMonitor monitor = response.getMonitor();
        if (monitor.getType() == MonitorType.MONITOR_TYPE_NONE) {
            return "not probed: the member is up while its MAC address resolves";
        }
        String check =
                MonitorText.of(monitor.toBuilder().clearPort().clearAddress().build());
        return "health check: %s, %s%s, interval %s, timeout %s"
                .formatted(
                        response.getProbedVipsCount() == 0
                                ? response.getProbedAddress()
                                : NameList.of(response.getProbedVipsList()) + " at the member's MAC address",
                        EnumNames.lower(MonitorType.class, monitor.getTypeValue()),
                        check.isEmpty() ? "" : " " + check,
                        DurationText.exact(Integer.toUnsignedLong(monitor.getIntervalMillis())),
                        DurationText.exact(Integer.toUnsignedLong(monitor.getTimeoutMillis())));
    }

    private static void showLastChange(ExplainMemberResponse response, Page page) {
        if (!response.hasLastTurn()) {
            page.line("not changed by any retained generation");
            return;
        }
        MemberTurn change = response.getLastTurn();
        page.line("last changed by generation %d%s, %d -> %d, %s: %s"
                .formatted(
                        change.getNumber(),
                        change.hasAppliedAgeMillis()
                                ? ", " + DurationText.ofMillis(change.getAppliedAgeMillis()) + " ago"
                                : "",
                        change.getEffectiveBefore(),
                        change.getEffectiveAfter(),
                        EnumNames.lower(GenerationCause.class, change.getCauseValue()),
                        change.getReason()));
        for (Evidence evidence : change.getEvidenceList()) {
            page.line("  at that time %s had observed it %s for %s%s"
                    .formatted(
                            evidence.getObserver(),
                            EnumNames.lower(Health.class, evidence.getHealthValue()),
                            DurationText.ofMillis(evidence.getSinceMillis()),
                            parenthesise(evidence.getDetail())));
        }
    }

    private static void showObserver(ExplainMemberResponse response, ObserverView observer, Page page) {
        page.blankLine().line(new Cell(observer.getObserver() + ":", Cell.Tone.HEADING));
        NodeProbes probes = observer.getProbes();
        if (probes.getAnswered()) {
            page.line("  " + describeProbeState(response, probes));
        } else {
            page.line(new Cell("  did not report its probe results: " + probes.getReason(), Cell.Tone.BAD));
        }
        page.line("  " + describeVote(observer));
        if (!probes.getPathCheck().isEmpty()) {
            page.line("  path check: " + probes.getPathCheck());
        }
        if (probes.hasRetries()) {
            page.line("  retries: " + describeRetries(probes.getRetries()));
        }
        for (ProbeOutcome result : probes.getResultsList()) {
            page.line(new Cell(
                    "  %s ago: %s in %d ms%s%s"
                            .formatted(
                                    DurationText.ofMillis(result.getAgeMillis()),
                                    result.getSuccess() ? "success" : "failure",
                                    Integer.toUnsignedLong(result.getTookMillis()),
                                    result.getWeak() ? ", weak" : "",
                                    parenthesise(result.getDetail())),
                    result.getSuccess() ? Cell.Tone.PLAIN : Cell.Tone.BAD));
        }
    }

    private static String describeRetries(MemberRetries retries) {
        return "%d refused, %d unanswered, %d accepted for other members, %d failed on every attempt"
                .formatted(retries.getRefused(), retries.getUnanswered(), retries.getAccepted(), retries.getFailed());
    }

    private static String describeProbeState(ExplainMemberResponse response, NodeProbes probes) {
        String kind = probes.getStreakSuccess() ? "success" : "failure";
        String streak = "%d %s (rise %d, fall %d)"
                .formatted(
                        probes.getStreak(),
                        probes.getStreak() == 1
                                ? kind
                                : "consecutive " + kind + (probes.getStreakSuccess() ? "es" : "s"),
                        response.getRise(),
                        response.getFall());
        if (probes.getHealth() == Health.HEALTH_UNSPECIFIED) {
            return probes.getObstacle().isEmpty()
                    ? "not enough probes yet: " + streak
                    : "no observation: " + probes.getObstacle();
        }
        if (!probes.getObstacle().isEmpty()) {
            return "last observed it %s, no fresh observation: %s"
                    .formatted(EnumNames.upper(Health.class, probes.getHealthValue()), probes.getObstacle());
        }
        return "observes it %s%s%s: %s"
                .formatted(
                        EnumNames.upper(Health.class, probes.getHealthValue()),
                        probes.hasSinceMillis() ? " for " + DurationText.ofMillis(probes.getSinceMillis()) : "",
                        probes.getSuspicion() == Suspicion.SUSPICION_SUSPECT ? " (suspect)" : "",
                        streak);
    }

    private static String describeVote(ObserverView observer) {
        if (!observer.hasHeardAgeMillis()) {
            return "vote: none, no observation received";
        }
        return "vote: %s, %s old, %s"
                .formatted(
                        EnumNames.upper(Health.class, observer.getHeardValue()),
                        DurationText.ofMillis(observer.getHeardAgeMillis()),
                        observer.getCounts() ? "counted" : "stale and not counted");
    }

    private static String parenthesise(String detail) {
        return detail.isEmpty() ? "" : " (" + detail + ")";
    }
}
