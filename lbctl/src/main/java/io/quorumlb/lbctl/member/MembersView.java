package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.ObjectTable;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.TimersText;
import io.quorumlb.lbctl.output.View;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.Health;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberObservation;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.proto.v1.Suspicion;
import java.util.stream.Collectors;

/** The member table, with each observer's latest observation and its age. */
final class MembersView implements View<ListMembersResponse> {
    @Override
    public void show(ListMembersResponse response, Page page) {
        var table = new ObjectTable(
                page,
                "POOL",
                "MEMBER",
                "ADDRESS",
                "SEGMENT",
                ">WEIGHT",
                ">EFFECTIVE",
                "ADMIN",
                ">SLOTS",
                "OBSERVATIONS");
        response.getMembersList().forEach(status -> {
            Member member = status.getMember();
            Cell admin = Cell.of(EnumNames.lower(AdminState.class, member.getAdminValue()));
            table.row(
                    member.getId(),
                    member.getLabelsMap(),
                    member.getRevision(),
                    Cell.of(member.getPool()),
                    Cell.of(member.getName()),
                    Cell.of(member.getAddress()),
                    Cell.of(member.getSegment()),
                    Cell.of(member.getWeight()),
                    effective(status),
                    member.getAdmin() == AdminState.ADMIN_STATE_DRAINED ? admin.withTone(Cell.Tone.WARNING) : admin,
                    Cell.of(status.getSlots()),
                    Cell.of(status.getObservationsList().stream()
                            .map(MembersView::observation)
                            .collect(Collectors.joining(", "))));
        });
        table.show();
        response.getMembersList()
                .forEach(status -> TimersText.describe(status.getTimers())
                        .forEach(phrase -> page.line(new Cell(
                                "%s/%s: %s"
                                        .formatted(
                                                status.getMember().getPool(),
                                                status.getMember().getName(),
                                                phrase),
                                Cell.Tone.WARNING))));
    }

    /** Returns the member's effective weight and, if it is held down, the reason. */
    static Cell effective(MemberStatus status) {
        return status.getHeldDown().isEmpty()
                ? Cell.of(status.getEffectiveWeight())
                : new Cell(
                        "%d (held_down: %s)".formatted(status.getEffectiveWeight(), status.getHeldDown()),
                        Cell.Tone.WARNING);
    }

    /** Formats one observation. */
    static String observation(MemberObservation observation) {
        String detail = observation.getDetail().isEmpty() ? "" : " (" + observation.getDetail() + ")";
        if (observation.getHealth() == Health.HEALTH_UNSPECIFIED) {
            // This is not a vote. A new member stays ineligible until enough nodes have voted.
            return observation.getObserver() + " down" + detail;
        }
        String health = EnumNames.lower(Health.class, observation.getHealthValue());
        String suspect = observation.getSuspicion() == Suspicion.SUSPICION_SUSPECT ? " suspect" : "";
        return "%s %s%s %s%s"
                .formatted(
                        observation.getObserver(),
                        health,
                        suspect,
                        DurationText.ofMillis(observation.getAgeMillis()),
                        detail);
    }
}
