package io.quorumlb.node.api.config;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.revision.MemberTimers;
import io.quorumlb.node.api.config.MemberSelection.Selected;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.MemberCommands;
import io.quorumlb.node.api.write.AuditChanges;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.proto.v1.ChangeMembersRequest;
import io.quorumlb.proto.v1.ChangeMembersResponse;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.EnableMemberRequest;
import io.quorumlb.proto.v1.HoldMemberRequest;
import io.quorumlb.proto.v1.ObjectChange;
import java.util.ArrayList;
import java.util.List;

/** Plans ChangeMembers: applies one action to every selected member. */
final class ChangeMembersHandler {
    private ChangeMembersHandler() {}

    static WritePlan plan(ChangeMembersRequest request, PlanContext context) {
        MemberSelection.Result selection = MemberSelection.of(request, command(request, "any", "any"), context.state());
        List<Selected> selected = selection.configured();
        DepartingChanges departing = selection.departing();
        // Linked pools mirror their source pool's administrative state. If the caller names one, the state machine's
        // rejection points to the source pool.
        boolean skipsLinked = (request.hasDrain() || request.hasEnable())
                && request.getSelector().getPool().isEmpty();
        List<Command.Edit> edits = new ArrayList<>();
        List<Command.Timed> timers = new ArrayList<>();
        for (Selected target : selected) {
            if (skipsLinked && target.pool().follow().isPresent()) {
                continue;
            }
            MemberTimers pending = context.cluster().timers().of(target.member().id());
            // A timer command is used only where it has an effect.
            switch (command(request, target.pool().name(), target.member().name())) {
                case Command.DrainMember drain
                when drain.deleteAfterMillis().isEmpty()
                        && pending.drain().isEmpty()
                        && pending.claim().isEmpty() ->
                    edits.add(Command.setMemberAdmin(drain.pool(), drain.member(), AdminState.DRAINED));
                case Command.RampMember _ when target.member().admin() == AdminState.ENABLED -> {
                    // A ramp would take traffic away from a member that already serves.
                }
                case Command.ReleaseMember _ when pending.hold().isEmpty() -> {
                    // There is no hold to end.
                }
                case Command.Timed timed -> timers.add(timed);
                case Command other -> edits.add((Command.Edit) other);
            }
        }
        ConfigChange change = context.simulate(departing.with(edits, timers));
        List<ObjectChange> objects = change.objects();
        return change.plan(ChangeMembersResponse.newBuilder()
                        .addAllChanges(objects)
                        .addAllPools(change.pools(
                                objects,
                                selected.stream()
                                        .map(target -> target.pool().name())
                                        .toList()))
                        .addAllMembers(selected.stream().map(Selected::path).toList())
                        .addAllDeletedMembers(departing.paths())
                        .addAllWarnings(change.warnings())
                        .addAllWarnings(departing.warnings()))
                .withObjects(AuditChanges.objects(objects));
    }

    /** Returns the command that the corresponding single-member RPC would commit. */
    private static Command command(ChangeMembersRequest request, String pool, String member) {
        return switch (request.getActionCase()) {
            case DRAIN ->
                MemberCommands.of(DrainMemberRequest.newBuilder()
                        .setPool(pool)
                        .setMember(member)
                        .setDeadlineMillis(request.getDrain().getDeadlineMillis())
                        .setFinalActionValue(request.getDrain().getFinalActionValue())
                        .build());
            case ENABLE ->
                MemberCommands.of(EnableMemberRequest.newBuilder()
                        .setPool(pool)
                        .setMember(member)
                        .setRampMillis(request.getEnable().getRampMillis())
                        .setRampSteps(request.getEnable().getRampSteps())
                        .build());
            case HOLD ->
                MemberCommands.of(HoldMemberRequest.newBuilder()
                        .setPool(pool)
                        .setMember(member)
                        .setHeldAsValue(request.getHold().getHeldAsValue())
                        .setDurationMillis(request.getHold().getDurationMillis())
                        .setReason(request.getHold().getReason())
                        .build());
            case RELEASE -> new Command.ReleaseMember(pool, member);
            case ACTION_NOT_SET ->
                throw ApiErrors.invalid("action", "an action is required: set drain, enable, hold or release");
        };
    }
}
