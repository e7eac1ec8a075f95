package io.quorumlb.kube.model;

/** A Kubernetes event about a Service. */
public record KubeEvent(String type, String reason, String message) {
    /** Returns an event of type Normal. */
    public static KubeEvent normal(String reason, String message) {
        return new KubeEvent("Normal", reason, message);
    }

    /** Returns an event of type Warning. */
    public static KubeEvent warning(String reason, String message) {
        return new KubeEvent("Warning", reason, message);
    }
}
