package io.quorumlb.kube.apiserver;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.quorumlb.kube.model.KubeEvent;
import io.quorumlb.kube.model.KubeService;
import io.quorumlb.kube.model.ServiceId;
import java.time.Instant;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs events, and records them in Kubernetes in the background. An event that fails is not retried: the condition has the same text. */
public final class EventRecorder {
    private static final Logger LOG = LoggerFactory.getLogger(EventRecorder.class);
    private static final int QUEUED_MAX = 4096;

    private final KubernetesClient client;
    private final ExecutorService sender = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(QUEUED_MAX),
            Thread.ofVirtual().name("events").factory(),
            (_, _) -> LOG.warn("event=event-dropped {} events are queued", QUEUED_MAX));

    /** Uses a client that the caller closes. */
    public EventRecorder(KubernetesClient client) {
        this.client = client;
    }

    /** Records the event without blocking. */
    public void record(KubeService service, KubeEvent event) {
        ServiceId id = service.id();
        LOG.info(
                "event=service-event service={} type={} reason={} {}",
                id,
                event.type(),
                event.reason(),
                event.message());
        Instant now = Instant.now();
        sender.execute(() -> {
            try {
                client.v1()
                        .events()
                        .inNamespace(id.namespace())
                        .resource(toWire(service, event, now))
                        .create();
            } catch (KubernetesClientException e) {
                LOG.warn("event=event-dropped service={} {}", id, e.getMessage());
            }
        });
    }

    private static Event toWire(KubeService service, KubeEvent event, Instant time) {
        ServiceId id = service.id();
        // kubectl orders the events of one second by name.
        String name = "%s.%x%08x".formatted(id.name(), time.getEpochSecond(), time.getNano());
        return new EventBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewInvolvedObject()
                .withApiVersion("v1")
                .withKind("Service")
                .withNamespace(id.namespace())
                .withName(id.name())
                .withUid(service.uid())
                .endInvolvedObject()
                .withNewSource()
                .withComponent("lbkube")
                .endSource()
                .withType(event.type())
                .withReason(event.reason())
                .withMessage(event.message())
                .withFirstTimestamp(StatusCodec.timestamp(time))
                .withLastTimestamp(StatusCodec.timestamp(time))
                .withCount(1)
                .build();
    }
}
