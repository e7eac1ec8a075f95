package io.quorumlb.kube.model;

import java.util.Optional;

/**
 * A Kubernetes Service.
 *
 * @param version the resource version, on which every write to the Service is conditional
 * @param deleting the Service has a deletion timestamp
 * @param finalizer the Service has this controller's finalizer
 * @param spec empty unless the Service is a load balancer of this controller's class
 */
public record KubeService(
        ServiceId id,
        String uid,
        String version,
        boolean deleting,
        boolean finalizer,
        Optional<ServiceSpec> spec,
        PublishedStatus status) {
    /** Returns the load balancer that should exist; empty if there should be none. */
    public Optional<ServiceSpec> desired() {
        return deleting ? Optional.empty() : spec;
    }
}
