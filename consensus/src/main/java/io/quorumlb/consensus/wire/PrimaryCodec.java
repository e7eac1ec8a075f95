package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.pool.Primacy;
import io.quorumlb.proto.v1.ConfirmLeasesEntry;
import io.quorumlb.proto.v1.PromoteMemberEntry;
import io.quorumlb.proto.v1.SnapshotPrimacy;

/** Converts the commands and the state of single-primary pools. */
final class PrimaryCodec {
    private PrimaryCodec() {}

    static PromoteMemberEntry toWire(Command.PromoteMember promote) {
        return PromoteMemberEntry.newBuilder()
                .setPool(promote.pool())
                .setMember(promote.member())
                .setGeneration(promote.generation())
                .build();
    }

    static Command.PromoteMember fromWire(PromoteMemberEntry message) {
        return new Command.PromoteMember(message.getPool(), message.getMember(), message.getGeneration());
    }

    static ConfirmLeasesEntry toWire(Command.ConfirmLeases confirm) {
        return ConfirmLeasesEntry.newBuilder()
                .setPoolId(confirm.poolId())
                .setGeneration(confirm.generation())
                .build();
    }

    static Command.ConfirmLeases fromWire(ConfirmLeasesEntry message) {
        return new Command.ConfirmLeases(message.getPoolId(), message.getGeneration());
    }

    static SnapshotPrimacy toWire(Primacy primacy) {
        return SnapshotPrimacy.newBuilder()
                .setFence(primacy.fence())
                .setSuccessor(primacy.successor())
                .setUnleased(primacy.unleased())
                .build();
    }

    static Primacy fromWire(SnapshotPrimacy message) {
        return new Primacy(message.getFence(), message.getSuccessor(), message.getUnleased());
    }
}
