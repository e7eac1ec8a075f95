package io.quorumlb.kube.runtime;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.concurrent.atomic.AtomicInteger;

/** The controller's Prometheus metrics. The loop sets them, and any thread may render them. */
final class ControllerMetrics {
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    final AtomicInteger leader = gauge("leader", "1 while this process holds the Lease");
    final AtomicInteger ready = gauge("ready", "1 while this process watches both Kubernetes and quorumlb");
    final AtomicInteger queued = gauge("queue.depth", "Services, pools and addresses that wait for their next step");
    final AtomicInteger retrying = gauge("retrying", "Services, pools and addresses whose last step failed");
    final AtomicInteger incomplete = gauge("services.incomplete", "Services that are rejected or served only in part");
    final Counter writes = counter("writes", "Committed writes to quorumlb, including deletions");
    final Counter deletions = counter("deletions", "Committed writes that deleted objects");
    final Counter conflicts = counter("conflicts", "Steps that were planned again after a concurrent change");
    final Counter errors = counter("errors", "Failed steps");
    final Timer reconcile = Timer.builder("lbkube.reconcile")
            .description("Time to plan and perform one step")
            .register(registry);

    private AtomicInteger gauge(String name, String description) {
        var value = new AtomicInteger();
        Gauge.builder("lbkube." + name, value::get).description(description).register(registry);
        return value;
    }

    private Counter counter(String name, String description) {
        return Counter.builder("lbkube." + name).description(description).register(registry);
    }

    String render() {
        return registry.scrape();
    }
}
