package io.quorumlb.node.core.report.state;

import java.util.Locale;

/**
 * A problem that needs an operator's attention. Gossip, the status, the doctor, the web UI and the metrics all carry
 * this type. Programs read the code and the subject, never the text.
 *
 * @param code the kind of problem
 * @param subject the affected part of the cluster
 * @param text a description for people, with the observed value
 */
public record Condition(FindingCode code, Subject subject, String text) {
    /**
     * The part of the cluster that a condition concerns.
     *
     * @param node the affected node; empty if the whole cluster is affected
     * @param object the affected object as KIND/NAME, for example {@code pool/web}; empty if there is no single one
     */
    public record Subject(String node, String object) {}

    /** The kinds of object that a subject can name. */
    public enum Kind {
        POOL,
        LISTENER,
        SEGMENT,
        ADDRESS,
        WEBHOOK,
        NODE
    }

    /** Returns a condition of one node. */
    public static Condition ofNode(String node, FindingCode code, String text) {
        return new Condition(code, new Subject(node, ""), text);
    }

    /** Returns a condition of the whole cluster. */
    public static Condition ofCluster(FindingCode code, String text) {
        return ofNode("", code, text);
    }

    /** Returns true unless this condition is narrowed to another object. */
    public boolean concerns(Kind kind, String name) {
        return subject.object().isEmpty() || equals(about(kind, name));
    }

    /** Returns this condition, narrowed to one object. */
    public Condition about(Kind kind, String name) {
        return new Condition(
                code, new Subject(subject.node(), kind.name().toLowerCase(Locale.ROOT) + "/" + name), text);
    }
}
