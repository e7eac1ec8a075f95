package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.PlainText;
import java.util.List;

/**
 * Who asked for a write, and by which call.
 *
 * @param caller who asked, from where
 * @param method name of the call, at most {@value #METHOD_MAX} characters; a longer one is cut
 * @param object what it was about, at most {@value #OBJECT_MAX} characters; a longer one is cut
 * @param node the node that was asked
 * @param changes what the write changes outside the configuration; revisions record the rest
 */
public record Authorship(Caller caller, String method, String object, NodeId node, List<AuditChange> changes) {
    private static final int METHOD_MAX = 64;
    private static final int OBJECT_MAX = 200;

    /** Bounds the texts. */
    public Authorship {
        method = PlainText.of(method, METHOD_MAX);
        object = PlainText.of(object, OBJECT_MAX);
        changes = List.copyOf(changes);
    }

    /** Creates the authorship of a call whose changes are not known yet. */
    public Authorship(Caller caller, String method, String object, NodeId node) {
        this(caller, method, object, node, List.of());
    }
}
