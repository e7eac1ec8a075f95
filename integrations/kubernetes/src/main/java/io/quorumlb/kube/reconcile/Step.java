package io.quorumlb.kube.reconcile;

import io.quorumlb.kube.model.KubeEvent;
import io.quorumlb.kube.model.KubeService;
import io.quorumlb.kube.model.PublishedStatus;
import io.quorumlb.kube.model.ServiceId;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Site;
import java.time.Instant;
import java.util.List;

/** The next action for a key. Its result changes the inventory, which leads to the following step. */
public sealed interface Step {
    /** Nothing is left to do. */
    record Done() implements Step {}

    /** Nothing is to do before the time. */
    record Wait(Instant until) implements Step {}

    /** Leaves objects alone that may belong to another Kubernetes cluster. */
    record Keep(String reason) implements Step {}

    /** A write to quorumlb. */
    sealed interface Write extends Step {}

    /** Creates or updates the objects atomically, and deletes none. */
    record Upsert(String selector, Site objects) implements Write {}

    /** Deletes the objects that match the selector, except the kept ones. No other step deletes anything. */
    record Prune(String selector, Site kept) implements Write {}

    /** Gives a pool more slots. */
    record Resize(String pool, int slots) implements Write {}

    /** Waits until the switches have the Service's listeners. */
    record Verify(ServiceId id, List<Listener> listeners) implements Step {}

    /** Adds the finalizer, before any object is created. */
    record AddFinalizer(KubeService service) implements Step {}

    /** Removes the finalizer, after the listeners are deleted. */
    record RemoveFinalizer(KubeService service) implements Step {}

    /** Writes the status, then records the events. */
    record Publish(KubeService service, PublishedStatus status, List<KubeEvent> events) implements Step {}
}
