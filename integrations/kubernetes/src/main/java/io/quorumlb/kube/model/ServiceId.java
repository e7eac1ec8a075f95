package io.quorumlb.kube.model;

import java.util.Comparator;

/** The namespace and name of a Service. */
public record ServiceId(String namespace, String name) implements Comparable<ServiceId> {
    /** The Service that every API server creates. Its UID distinguishes one Kubernetes installation from another. */
    public static final ServiceId API_SERVER = new ServiceId("default", "kubernetes");

    private static final Comparator<ServiceId> ORDER =
            Comparator.comparing(ServiceId::namespace).thenComparing(ServiceId::name);

    @Override
    public int compareTo(ServiceId other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return namespace + "/" + name;
    }
}
