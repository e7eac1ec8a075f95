package io.quorumlb.node.wire;

import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.proto.v1.ConditionSubject;
import io.quorumlb.proto.v1.NodeReport;
import java.util.List;

/** Converts the conditions of a node's report. */
final class ConditionCodec {
    private ConditionCodec() {}

    static io.quorumlb.proto.v1.Condition toWire(Condition condition) {
        return io.quorumlb.proto.v1.Condition.newBuilder()
                .setCode(condition.code().code())
                .setSubject(ConditionSubject.newBuilder()
                        .setNode(condition.subject().node())
                        .setObject(condition.subject().object()))
                .setText(condition.text())
                .build();
    }

    static List<Condition> fromWire(NodeReport report) {
        return report.getConditionsList().stream()
                .map(condition -> new Condition(
                        code(condition.getCode()),
                        new Condition.Subject(
                                condition.getSubject().getNode(),
                                condition.getSubject().getObject()),
                        condition.getText()))
                .toList();
    }

    /** A code of a later release must not make the report unreadable. */
    private static FindingCode code(String code) {
        return FindingCode.find(code).orElse(FindingCode.UNCLASSIFIED);
    }
}
