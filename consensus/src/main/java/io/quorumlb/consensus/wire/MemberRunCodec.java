package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.RunAction;
import io.quorumlb.consensus.model.ObjectName;
import io.quorumlb.consensus.revision.MemberClaim;
import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.proto.v1.MemberRunStep;
import java.util.List;
import java.util.TreeSet;

/** Converts the steps of runs and their claims. Errors are reported as in {@link ModelCodec}. */
public final class MemberRunCodec {
    private MemberRunCodec() {}

    static MemberRunStep toWire(Command.StepMemberRun step) {
        var message = MemberRunStep.newBuilder().setRun(step.run()).addAllMembers(step.members());
        return (switch (step.action()) {
                    case RunAction.Claim(String owner, String resumes, List<String> indirect) ->
                        message.setAction(io.quorumlb.proto.v1.RunAction.RUN_ACTION_CLAIM)
                                .setOwner(owner)
                                .setResumes(resumes)
                                .addAllIndirectMembers(indirect);
                    case RunAction.Drain(int concurrentMax) ->
                        message.setAction(io.quorumlb.proto.v1.RunAction.RUN_ACTION_DRAIN)
                                .setMaxConcurrent(concurrentMax);
                    case RunAction.Enable(long rampMillis) ->
                        message.setAction(io.quorumlb.proto.v1.RunAction.RUN_ACTION_ENABLE)
                                .setRampMillis(rampMillis);
                    case RunAction.MoveClients _ ->
                        message.setAction(io.quorumlb.proto.v1.RunAction.RUN_ACTION_MOVE_CLIENTS);
                    case RunAction.Release _ -> message.setAction(io.quorumlb.proto.v1.RunAction.RUN_ACTION_RELEASE);
                    case RunAction.Stop _ -> message.setAction(io.quorumlb.proto.v1.RunAction.RUN_ACTION_STOP);
                })
                .build();
    }

    /** Returns the validated step. */
    public static Command.StepMemberRun fromWire(MemberRunStep message) {
        if (message.getMembersCount() < 1 || message.getMembersCount() > Command.Batch.PARTS_MAX) {
            throw new InvalidFieldException(
                    "step.members",
                    "step.members has %d members, but must have 1..%d"
                            .formatted(message.getMembersCount(), Command.Batch.PARTS_MAX));
        }
        for (String path : message.getMembersList()) {
            int slash = path.indexOf('/');
            if (slash < 0) {
                throw new InvalidFieldException("step.members", "step.members must be pool/member, such as web/be1");
            }
            ObjectName.require("pool name", path.substring(0, slash));
            ObjectName.require("member name", path.substring(slash + 1));
        }
        if (message.getIndirectMembersCount() > message.getMembersCount()
                || !new TreeSet<>(message.getMembersList()).containsAll(message.getIndirectMembersList())) {
            throw new InvalidFieldException(
                    "step.indirect_members", "step.indirect_members must be a subset of step.members");
        }
        return new Command.StepMemberRun(
                ObjectName.require("step run", message.getRun()), message.getMembersList(), action(message));
    }

    private static RunAction action(MemberRunStep message) {
        return switch (message.getAction()) {
            case RUN_ACTION_CLAIM ->
                new RunAction.Claim(
                        message.getOwner(),
                        message.getResumes().isEmpty() ? "" : ObjectName.require("step resumes", message.getResumes()),
                        message.getIndirectMembersList());
            case RUN_ACTION_DRAIN ->
                new RunAction.Drain(Math.max(1, WireField.number("step.max_concurrent", message.getMaxConcurrent())));
            case RUN_ACTION_ENABLE -> new RunAction.Enable(message.getRampMillis());
            case RUN_ACTION_MOVE_CLIENTS -> new RunAction.MoveClients();
            case RUN_ACTION_RELEASE -> new RunAction.Release();
            case RUN_ACTION_STOP -> new RunAction.Stop();
            case RUN_ACTION_UNSPECIFIED, UNRECOGNIZED -> throw WireField.missing("step.action");
        };
    }

    static io.quorumlb.proto.v1.MemberClaim toWire(MemberClaim claim) {
        return io.quorumlb.proto.v1.MemberClaim.newBuilder()
                .setRun(claim.run())
                .setOwner(claim.owner())
                .setPhase(WireEnums.CLAIM_PHASE.toWire(claim.phase()))
                .setStopped(claim.stopped())
                .setDrainedByRun(claim.drainedByRun())
                .setMovesClients(claim.movesClients())
                .setIndirect(claim.indirect())
                .build();
    }

    static MemberClaim fromWire(io.quorumlb.proto.v1.MemberClaim message) {
        return new MemberClaim(
                message.getRun(),
                message.getOwner(),
                WireEnums.CLAIM_PHASE.fromWire("timers.claim.phase", message.getPhase()),
                message.getStopped(),
                message.getDrainedByRun(),
                message.getMovesClients(),
                message.getIndirect());
    }
}
