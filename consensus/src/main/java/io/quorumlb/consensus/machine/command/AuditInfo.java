package io.quorumlb.consensus.machine.command;

import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.PlainText;
import java.util.List;

/**
 * The caller and the API call behind a write.
 *
 * @param caller the identity and address of the client
 * @param method the RPC name, truncated to {@value #METHOD_MAX} characters
 * @param object the target of the call, truncated to {@value #OBJECT_MAX} characters
 * @param node the node that received the request
 * @param changes the changes outside the configuration; revisions record the rest
 */
public record AuditInfo(Caller caller, String method, String object, NodeId node, List<AuditChange> changes) {
    private static final int METHOD_MAX = 64;
    private static final int OBJECT_MAX = 200;

    /** Truncates the texts. */
    public AuditInfo {
        method = PlainText.of(method, METHOD_MAX);
        object = PlainText.of(object, OBJECT_MAX);
        changes = List.copyOf(changes);
    }

    /** Creates the audit information for a call whose changes are not known yet. */
    public AuditInfo(Caller caller, String method, String object, NodeId node) {
        this(caller, method, object, node, List.of());
    }
}
