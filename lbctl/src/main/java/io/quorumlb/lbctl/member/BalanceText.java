package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.proto.v1.MemberBalance;

/** Describes the effect of least connections and of the connection limit on a member. */
final class BalanceText {
    private BalanceText() {}

    static void show(MemberBalance balance, Page page) {
        page.line(
                balance.hasOpenConnections()
                        ? Cell.of(
                                "open connections: %d, as counted by a quorum".formatted(balance.getOpenConnections()))
                        : new Cell(
                                "open connections: no quorum has a count, so they do not affect the weights",
                                Cell.Tone.WARNING));
        if (balance.hasWeightPercent()) {
            page.line("least connections: uses %d %% of its effective weight".formatted(balance.getWeightPercent()));
        }
        if (balance.getMaxConnections() > 0) {
            page.line(new Cell(limit(balance), balance.getFull() ? Cell.Tone.WARNING : Cell.Tone.PLAIN));
        }
    }

    static String limit(MemberBalance balance) {
        if (!balance.getFull()) {
            return "connection limit: " + balance.getMaxConnections();
        }
        return "full (limit %d): %s"
                .formatted(
                        balance.getMaxConnections(),
                        balance.getPoolFull()
                                ? "still gets new connections, because all members are full"
                                : "keeps its connections and gets no new ones");
    }
}
