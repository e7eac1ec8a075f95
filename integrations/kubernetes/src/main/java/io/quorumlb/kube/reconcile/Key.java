package io.quorumlb.kube.reconcile;

import io.quorumlb.kube.model.ServiceId;
import io.quorumlb.net.IpAddress;

/** A unit of work. Each has its own objects in quorumlb, and is reconciled and retried by itself. */
public sealed interface Key {
    /** A Service's listeners, source filter and status. */
    record OfService(ServiceId id) implements Key {
        @Override
        public String toString() {
            return "service=" + id;
        }
    }

    /** A pool's members, and the pool's deletion after its last use. */
    record OfPool(String name) implements Key {
        @Override
        public String toString() {
            return "pool=" + name;
        }
    }

    /** The release of an address after its last use. */
    record OfAddress(IpAddress address) implements Key {
        @Override
        public String toString() {
            return "address=" + address;
        }
    }
}
