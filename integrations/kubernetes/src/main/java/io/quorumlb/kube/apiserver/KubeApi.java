package io.quorumlb.kube.apiserver;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.ServiceResource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.quorumlb.kube.model.KubeService;
import io.quorumlb.kube.model.PublishedStatus;
import io.quorumlb.kube.model.ServiceId;
import io.quorumlb.kube.reconcile.Inventory;
import java.net.HttpURLConnection;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Watches Services and Nodes, and writes to Services. Requests block and throw {@link KubernetesClientException}. */
public final class KubeApi {
    private final KubernetesClient client;
    private final KubeCodec codec;
    private final ResourceWatch<Service> services;
    private final ResourceWatch<Node> nodes;

    /** Passes each update to the inventory's thread, once started. */
    public KubeApi(KubernetesClient client, KubeCodec codec, Consumer<Consumer<Inventory>> updates) {
        this.client = client;
        this.codec = codec;
        services = new ResourceWatch<>(
                "Services",
                client.services().inAnyNamespace(),
                service -> updates.accept(inventory -> inventory.put(codec.service(service))),
                service -> updates.accept(inventory -> inventory.removeService(KubeCodec.id(service))));
        nodes = new ResourceWatch<>(
                "Nodes",
                client.nodes(),
                node -> updates.accept(inventory -> inventory.put(codec.node(node))),
                node -> updates.accept(
                        inventory -> inventory.removeNode(node.getMetadata().getName())));
    }

    /** Starts the watches, and returns their threads. An interrupt ends a watch. */
    public List<Thread> start() {
        return List.of(
                Thread.ofVirtual().name("service-watch").start(services),
                Thread.ofVirtual().name("node-watch").start(nodes));
    }

    /** Returns the reason why the updates that were passed on may be incomplete or stale. */
    public Optional<String> problem() {
        return services.problem().or(nodes::problem);
    }

    /** Reads the Service from the API server's storage, bypassing every cache. */
    public Optional<KubeService> read(ServiceId id) {
        return Optional.ofNullable(resource(id).get()).map(codec::service);
    }

    /** Adds the controller's finalizer. */
    public void addFinalizer(KubeService service) {
        setFinalizers(
                service,
                Stream.concat(cached(service).getMetadata().getFinalizers().stream(), Stream.of(codec.finalizer())));
    }

    /** Removes the controller's finalizer. */
    public void removeFinalizer(KubeService service) {
        setFinalizers(
                service,
                cached(service).getMetadata().getFinalizers().stream().filter(name -> !name.equals(codec.finalizer())));
    }

    /** Writes the status. */
    public void publish(KubeService service, PublishedStatus status) {
        Service cached = cached(service);
        var patch = Map.of(
                "metadata",
                Map.of("resourceVersion", service.version()),
                "status",
                StatusCodec.patch(cached, status, Instant.now()));
        client.resource(cached).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE), json(patch));
    }

    private void setFinalizers(KubeService service, Stream<String> finalizers) {
        var patch = Map.of("metadata", Map.of("resourceVersion", service.version(), "finalizers", finalizers.toList()));
        client.resource(cached(service)).patch(PatchContext.of(PatchType.JSON_MERGE), json(patch));
    }

    private Service cached(KubeService service) {
        return services.get(service.id().toString())
                .filter(cached -> service.version().equals(cached.getMetadata().getResourceVersion()))
                .orElseThrow(() -> new KubernetesClientException(
                        "the Service has changed", HttpURLConnection.HTTP_CONFLICT, null));
    }

    private ServiceResource<Service> resource(ServiceId id) {
        return client.services().inNamespace(id.namespace()).withName(id.name());
    }

    private String json(Object value) {
        return client.getKubernetesSerialization().asJson(value);
    }
}
