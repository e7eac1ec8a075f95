package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.PoolTimeout;
import io.quorumlb.consensus.pool.FormerLease;
import io.quorumlb.consensus.pool.Primacy;
import io.quorumlb.net.Frontend;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.proto.v1.ConfirmLeasesEntry;
import io.quorumlb.proto.v1.PromoteMemberEntry;
import io.quorumlb.proto.v1.SnapshotFormerLease;
import io.quorumlb.proto.v1.SnapshotPrimacy;
import java.time.Duration;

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

    static SnapshotFormerLease toWire(FormerLease lease) {
        Frontend frontend = lease.frontend();
        return SnapshotFormerLease.newBuilder()
                .setRevision(lease.revision())
                .setPoolId(lease.poolId())
                .setVip(frontend.vip().toString())
                .setUdp(frontend.protocol() == Protocol.UDP)
                .setPorts(toWire(frontend.ports()))
                .addAllExcept(
                        frontend.except().stream().map(PrimaryCodec::toWire).toList())
                .setLengthMillis((int) lease.length().toMillis())
                .build();
    }

    static FormerLease fromWire(SnapshotFormerLease message) {
        var frontend = new Frontend(
                IpAddress.parse(message.getVip()),
                message.getUdp() ? Protocol.UDP : Protocol.TCP,
                fromWire(message.getPorts()),
                message.getExceptList().stream().map(PrimaryCodec::fromWire).toList());
        return new FormerLease(
                message.getRevision(),
                message.getPoolId(),
                frontend,
                PoolTimeout.LEASE.require(Duration.ofMillis(message.getLengthMillis())));
    }

    private static SnapshotFormerLease.Ports toWire(PortRange ports) {
        return SnapshotFormerLease.Ports.newBuilder()
                .setFirst(ports.first())
                .setLast(ports.last())
                .build();
    }

    private static PortRange fromWire(SnapshotFormerLease.Ports message) {
        return new PortRange(message.getFirst(), message.getLast());
    }
}
