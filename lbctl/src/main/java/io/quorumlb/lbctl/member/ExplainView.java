package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.output.Age;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.EnumWord;
import io.quorumlb.lbctl.output.MonitorText;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.TimersText;
import io.quorumlb.lbctl.output.View;
import io.quorumlb.proto.v1.Evidence;
import io.quorumlb.proto.v1.ExplainMemberResponse;
import io.quorumlb.proto.v1.GenerationCause;
import io.quorumlb.proto.v1.Health;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberTurn;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.NodeProbes;
import io.quorumlb.proto.v1.ObserverView;
import io.quorumlb.proto.v1.ProbeOutcome;
import io.quorumlb.proto.v1.Suspicion;
import java.util.Locale;

/** Shows the explanation of a member's state, one fact per line. */
final class ExplainView implements View<ExplainMemberResponse> {
    @Override
    public void show(ExplainMemberResponse answer, Page page) {
        Member member = answer.getMember();
        page.line(new Cell(
                "%s/%s (%s) has effective weight %d of %d in generation %d"
                        .formatted(
                                member.getPool(),
                                member.getName(),
                                member.getAddress(),
                                answer.getEffectiveWeight(),
                                member.getWeight(),
                                answer.getGeneration()),
                answer.getEffectiveWeight() > 0 ? Cell.Tone.GOOD : Cell.Tone.BAD));
        page.line("reason: " + answer.getRulingDetail());
        TimersText.phrases(answer.getTimers()).forEach(phrase -> page.line(new Cell(phrase, Cell.Tone.DOUBTFUL)));
        page.line("votes: %d up, %d down, %d missing or older than %s; a majority is %d"
                .formatted(
                        answer.getVotesUp(),
                        answer.getVotesDown(),
                        answer.getVotesStale(),
                        Age.ofMillis(Integer.toUnsignedLong(answer.getFreshForMillis())),
                        answer.getMajority()));
        if (answer.getPenalty() > 0) {
            page.line(String.format(
                    Locale.ROOT,
                    "flap penalty: %.0f%s; held down above %d, released below %d",
                    answer.getPenalty(),
                    answer.getHeldDown() ? ", held down" : "",
                    answer.getFlapLimit(),
                    answer.getFlapReuse()));
        }
        answer.getHoldsList()
                .forEach(hold -> page.line(new Cell(
                        "change held by a pool guard: %s: %s".formatted(hold.getCode(), hold.getDetail()),
                        Cell.Tone.DOUBTFUL)));
        if (answer.hasNextEffectiveWeight() && answer.getNextEffectiveWeight() != answer.getEffectiveWeight()) {
            page.line("effective weight in the next generation: " + answer.getNextEffectiveWeight());
        }
        turn(answer, page);
        if (answer.hasMonitor()) {
            page.line(probed(answer));
        }
        answer.getObserversList().forEach(observer -> observer(answer, observer, page));
        page.gap().line("reported by %s".formatted(answer.getAnsweredBy()));
    }

    private static String probed(ExplainMemberResponse answer) {
        HealthMonitor monitor = answer.getMonitor();
        String asked = MonitorText.of(monitor.toBuilder().clearPort().build());
        return "health check: %s, %s%s, interval %s, timeout %s"
                .formatted(
                        answer.getProbedAddress(),
                        EnumWord.lower(MonitorType.class, monitor.getTypeValue()),
                        asked.isEmpty() ? "" : " " + asked,
                        Age.exact(Integer.toUnsignedLong(monitor.getIntervalMillis())),
                        Age.exact(Integer.toUnsignedLong(monitor.getTimeoutMillis())));
    }

    private static void turn(ExplainMemberResponse answer, Page page) {
        if (!answer.hasLastTurn()) {
            page.line("not changed by any retained generation");
            return;
        }
        MemberTurn turn = answer.getLastTurn();
        page.line("last changed by generation %d%s, %d -> %d, %s: %s"
                .formatted(
                        turn.getNumber(),
                        turn.hasAppliedAgeMillis() ? ", " + Age.ofMillis(turn.getAppliedAgeMillis()) + " ago" : "",
                        turn.getEffectiveBefore(),
                        turn.getEffectiveAfter(),
                        EnumWord.lower(GenerationCause.class, turn.getCauseValue()),
                        turn.getReason()));
        for (Evidence evidence : turn.getEvidenceList()) {
            page.line("  at that time %s had observed it %s for %s%s"
                    .formatted(
                            evidence.getObserver(),
                            EnumWord.lower(Health.class, evidence.getHealthValue()),
                            Age.ofMillis(evidence.getSinceMillis()),
                            inBrackets(evidence.getDetail())));
        }
    }

    private static void observer(ExplainMemberResponse answer, ObserverView observer, Page page) {
        page.gap().line(new Cell(observer.getObserver() + ":", Cell.Tone.HEADING));
        NodeProbes probes = observer.getProbes();
        if (probes.getAnswered()) {
            page.line("  " + word(answer, probes));
        } else {
            page.line(new Cell("  did not report its probe results: " + probes.getReason(), Cell.Tone.BAD));
        }
        page.line("  " + heard(observer));
        for (ProbeOutcome result : probes.getResultsList()) {
            page.line(new Cell(
                    "  %s ago: %s in %d ms%s%s"
                            .formatted(
                                    Age.ofMillis(result.getAgeMillis()),
                                    result.getSuccess() ? "success" : "failure",
                                    Integer.toUnsignedLong(result.getTookMillis()),
                                    result.getWeak() ? ", weak" : "",
                                    inBrackets(result.getDetail())),
                    result.getSuccess() ? Cell.Tone.PLAIN : Cell.Tone.BAD));
        }
    }

    private static String word(ExplainMemberResponse answer, NodeProbes probes) {
        String kind = probes.getStreakSuccess() ? "success" : "failure";
        String row = "%d %s (rise %d, fall %d)"
                .formatted(
                        probes.getStreak(),
                        probes.getStreak() == 1
                                ? kind
                                : "consecutive " + kind + (probes.getStreakSuccess() ? "es" : "s"),
                        answer.getRise(),
                        answer.getFall());
        if (probes.getHealth() == Health.HEALTH_UNSPECIFIED) {
            return "not enough probes yet: " + row;
        }
        return "observes it %s%s%s: %s"
                .formatted(
                        EnumWord.upper(Health.class, probes.getHealthValue()),
                        probes.hasSinceMillis() ? " for " + Age.ofMillis(probes.getSinceMillis()) : "",
                        probes.getSuspicion() == Suspicion.SUSPICION_SUSPECT ? " (suspect)" : "",
                        row);
    }

    private static String heard(ObserverView observer) {
        if (!observer.hasHeardAgeMillis()) {
            return "vote: none, no observation received";
        }
        return "vote: %s, %s old, %s"
                .formatted(
                        EnumWord.upper(Health.class, observer.getHeardValue()),
                        Age.ofMillis(observer.getHeardAgeMillis()),
                        observer.getCounts() ? "counted" : "stale and not counted");
    }

    private static String inBrackets(String detail) {
        return detail.isEmpty() ? "" : " (" + detail + ")";
    }
}
