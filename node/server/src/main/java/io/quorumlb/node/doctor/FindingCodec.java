package io.quorumlb.node.doctor;

import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.proto.v1.Finding;
import io.quorumlb.proto.v1.FindingSeverity;

/** Converts findings to their protobuf form. */
final class FindingCodec {
    private FindingCodec() {}

    static Finding toWire(Condition finding) {
        return Finding.newBuilder()
                .setNode(finding.subject().node())
                .setObject(finding.subject().object())
                .setSeverity(
                        switch (finding.code().severity()) {
                            case ERROR -> FindingSeverity.FINDING_SEVERITY_ERROR;
                            case WARNING -> FindingSeverity.FINDING_SEVERITY_WARNING;
                        })
                .setCode(finding.code().code())
                .setProblem(finding.text())
                .setRemedy(finding.code().remedy())
                .build();
    }
}
