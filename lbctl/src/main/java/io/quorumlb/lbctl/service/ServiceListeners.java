package io.quorumlb.lbctl.service;

import io.quorumlb.lbctl.listener.ServiceFilter;
import io.quorumlb.proto.v1.ListServicesResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.service.ServiceObjects;
import io.quorumlb.service.ServiceStatuses;
import java.util.List;
import java.util.Optional;

/** Finds the listeners that make up a service, and their status. */
final class ServiceListeners {
    private ServiceListeners() {}

    /**
     * Returns the listeners of a service by port, TCP first.
     *
     * @throws io.quorumlb.lbctl.run.CommandFailure if there is no such listener
     */
    static List<Listener> of(List<Listener> all, String name) {
        List<Listener> own = ServiceObjects.listeners(all, name);
        if (own.isEmpty()) {
            throw ServiceFilter.notFound(name);
        }
        return own;
    }

    /** Returns the same from an export, whose pools record their services. */
    static List<Listener> of(Site site, String name) {
        List<Listener> own = ServiceObjects.listeners(site, name);
        if (own.isEmpty()) {
            throw ServiceFilter.notFound(name);
        }
        return own;
    }

    /** Returns the status of each listener of a service, by port; none if it does not exist. */
    static List<ServiceStatus> statuses(ListServicesResponse response, String name) {
        return ServiceStatuses.select(response.getServicesList(), name);
    }

    /** Returns the status of the service that has these listeners; empty if there are none. */
    static Optional<ServiceStatus> worst(List<ServiceStatus> listeners) {
        return listeners.isEmpty() ? Optional.empty() : Optional.of(ServiceStatuses.combine(listeners));
    }

    /** Describes the listeners and linked pools outside the service that use its pool. */
    static List<String> otherUsers(Site site, List<Listener> own) {
        return ServiceObjects.otherUsers(site, own);
    }
}
