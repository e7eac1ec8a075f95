package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.machine.command.AuditChange;
import io.quorumlb.consensus.machine.command.AuditInfo;
import io.quorumlb.consensus.machine.state.WriteRecord;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.Origin;
import java.util.List;
import java.util.Optional;

/** Converts audit information and audit records. */
public final class AuditCodec {
    private AuditCodec() {}

    /** Returns the record of a successful write, with an empty status. */
    public static AuditRecord toWire(WriteRecord record) {
        AuditInfo author = record.author();
        return AuditRecord.newBuilder()
                .setTimeMillis(record.millis())
                .setSequence(record.sequence())
                .setCaller(author.caller().name())
                .setRole(WireEnums.ROLE.toWire(author.caller().role()))
                .setAddress(author.caller().address())
                .setSelector(author.caller().selector().toString())
                .setMethod(author.method())
                .setObject(author.object())
                .setRequestId(record.request().value())
                .setNode(author.node().value())
                .setRevision(record.revision())
                .setConfigurationUnchanged(record.unchanged())
                .addAllChanges(toWire(author.changes()))
                .build();
    }

    /** Returns changed fields as messages. */
    public static List<io.quorumlb.proto.v1.AuditChange> toWire(List<AuditChange> changes) {
        return changes.stream()
                .map(change -> io.quorumlb.proto.v1.AuditChange.newBuilder()
                        .setObject(change.object())
                        .setField(change.field())
                        .setBefore(change.before())
                        .setAfter(change.after())
                        .build())
                .toList();
    }

    private static List<AuditChange> changes(List<io.quorumlb.proto.v1.AuditChange> messages) {
        return messages.stream()
                .map(change ->
                        new AuditChange(change.getObject(), change.getField(), change.getBefore(), change.getAfter()))
                .toList();
    }

    static WriteRecord fromWire(AuditRecord message) {
        return new WriteRecord(
                WireField.number("snapshot.audit.sequence", message.getSequence()),
                WireField.number("snapshot.audit.time_millis", message.getTimeMillis()),
                new AuditInfo(
                        new Caller(
                                message.getCaller(),
                                WireEnums.ROLE.fromWire("snapshot.audit.role", message.getRole()),
                                message.getAddress(),
                                WireField.parse(
                                        "snapshot.audit.selector", message.getSelector(), LabelSelector::parse)),
                        message.getMethod(),
                        message.getObject(),
                        WireField.parse("snapshot.audit.node", message.getNode(), NodeId::new),
                        changes(message.getChangesList())),
                WireField.parse("snapshot.audit.request_id", message.getRequestId(), RequestId::new),
                WireField.number("snapshot.audit.revision", message.getRevision()),
                message.getConfigurationUnchanged());
    }

    static void toWire(AuditInfo author, Origin.Builder message) {
        message.setCaller(author.caller().name())
                .setCallerRole(WireEnums.ROLE.toWire(author.caller().role()))
                .setCallerAddress(author.caller().address())
                .setCallerSelector(author.caller().selector().toString())
                .setMethod(author.method())
                .setObject(author.object())
                .setNode(author.node().value())
                .addAllChanges(toWire(author.changes()));
    }

    static Optional<AuditInfo> author(Origin message) {
        if (message.getCaller().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new AuditInfo(
                new Caller(
                        message.getCaller(),
                        WireEnums.ROLE.fromWire("origin.caller_role", message.getCallerRole()),
                        message.getCallerAddress(),
                        WireField.parse("origin.caller_selector", message.getCallerSelector(), LabelSelector::parse)),
                message.getMethod(),
                message.getObject(),
                WireField.parse("origin.node", message.getNode(), NodeId::new),
                changes(message.getChangesList())));
    }
}
