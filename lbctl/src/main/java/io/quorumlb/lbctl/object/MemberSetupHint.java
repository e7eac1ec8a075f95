package io.quorumlb.lbctl.object;

import io.quorumlb.lbctl.output.ForwardingText;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.proto.v1.ListPoolsRequest;

/** Reminds the user that the members of a direct pool need the VIPs. */
public final class MemberSetupHint {
    private MemberSetupHint() {}

    /** Prints the reminder if the pool is direct. Call it after a write that adds a member and has no warnings. */
    public static void reportIfDirect(Session session, String pool) {
        var request = ListPoolsRequest.newBuilder().setName(pool).build();
        try {
            if (session.query(stub -> stub.listPools(request)).getPoolsList().stream()
                    .anyMatch(found -> ForwardingText.returnsDirectly(found.getForwarding()))) {
                session.report(ForwardingText.setupHint(pool));
            }
        } catch (CommandFailure _) {
            // The write is committed, so a failed lookup must not change the command's result.
        }
    }
}
