package io.quorumlb.node.doctor;

import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.setup.SavedRuleset;
import io.quorumlb.proto.v1.Examination;
import java.util.List;

/** Reports the node's nftables tables that were saved with the host's firewall. */
public final class SavedRulesetFindings {
    private SavedRulesetFindings() {}

    /** Returns the examination with a finding for each saved table. */
    public static Examination extend(Examination examination, List<SavedRuleset.Copy> copies) {
        Examination.Builder extended = examination.toBuilder();
        copies.forEach(copy -> extended.addFindings(FindingCodec.toWire(
                Condition.ofNode(examination.getNode(), FindingCode.FIREWALL_SAVED_TABLE, copy.describe()))));
        return extended.build();
    }
}
