package io.quorumlb.node.doctor;

import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.setup.SavedRuleset;
import io.quorumlb.proto.v1.Examination;
import java.util.List;
import java.util.Optional;

/** Reports the node's nftables tables that were saved with the host's firewall, or that cannot be set up. */
public final class NftablesFindings {
    private NftablesFindings() {}

    /** Returns the examination with a finding for each saved table, and one if client rate limits are not enforced. */
    public static Examination extend(
            Examination examination, List<SavedRuleset.Copy> copies, Optional<String> clientRateError) {
        Examination.Builder extended = examination.toBuilder();
        copies.forEach(copy -> extended.addFindings(FindingCodec.toWire(
                Condition.ofNode(examination.getNode(), FindingCode.FIREWALL_SAVED_TABLE, copy.describe()))));
        clientRateError.ifPresent(error -> extended.addFindings(FindingCodec.toWire(Condition.ofNode(
                examination.getNode(),
                FindingCode.CLIENT_RATE_NOT_ENFORCED,
                "connection rate limits per client are not enforced: " + error))));
        return extended.build();
    }
}
