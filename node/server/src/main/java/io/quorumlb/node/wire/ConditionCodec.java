package io.quorumlb.node.wire;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.legacy.LegacyTexts;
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

    /** Decodes the conditions of a report. A node of the previous release sends only their texts. */
    static List<Condition> fromWire(NodeId reporter, NodeReport report) {
        if (report.getConditionsCount() == 0) {
            return report.getProblemsList().stream()
                    .map(text -> Condition.ofNode(reporter.value(), code(LegacyTexts.conditionCode(text)), text))
                    .toList();
        }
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
