package io.quorumlb.kube.reconcile;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.client.ChangeWatch;
import io.quorumlb.client.QuorumlbClient;
import io.quorumlb.client.RejectedException;
import io.quorumlb.client.TestCluster;
import io.quorumlb.client.manifest.ManifestReader;
import io.quorumlb.kube.balancer.BalancerApi;
import io.quorumlb.kube.model.AddressPool;
import io.quorumlb.kube.model.ForwardingChoice;
import io.quorumlb.kube.model.KubeEvent;
import io.quorumlb.kube.model.KubeNode;
import io.quorumlb.kube.model.KubeService;
import io.quorumlb.kube.model.PublishedStatus;
import io.quorumlb.kube.model.ServiceId;
import io.quorumlb.kube.model.Settings;
import io.quorumlb.net.IpAddress;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ExportRequest;
import io.quorumlb.proto.v1.Site;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the reconcile function against a real dev cluster, on virtual time. Services and Nodes are the function's input values. */
final class Scenario {
    static final Duration DRAIN = Duration.ofMinutes(5);
    static final Settings SETTINGS = settings("lan=10.60.0.100-10.60.0.103,fd00:60::100/126", "public=10.99.0.8/31");
    static final Site NETWORK = ManifestReader.read("network", """
            segments:
            - name: lan
              prefix: 10.60.0.0/16
              prefix6: fd00:60::/64
              router: 10.60.0.1
              gateways: [n1=10.60.0.251, n2=10.60.0.252, n3=10.60.0.253, "n1=fd00:60::251", "n2=fd00:60::252", "n3=fd00:60::253"]
            """);
    private static final int STEPS_MAX = 200;

    final QuorumlbClient client;
    final BalancerApi api;
    final SortedMap<ServiceId, KubeService> services = new TreeMap<>();
    final SortedMap<String, KubeNode> nodes = new TreeMap<>();
    final List<Step> steps = new ArrayList<>();
    final List<KubeEvent> events = new ArrayList<>();
    final List<String> rejections = new ArrayList<>();
    Instant now = Instant.parse("2026-01-01T00:00:00Z");
    Inventory inventory;

    private final SequencedSet<Key> queue = new LinkedHashSet<>();
    private final Map<Key, Instant> timers = new LinkedHashMap<>();
    private ChangeWatch watch;

    /** Resets the cluster to {@link #NETWORK}, and starts with two dual-stack Nodes on its link. */
    Scenario(QuorumlbClient client, Settings settings) {
        this.client = client;
        api = new BalancerApi(client, new Ownership(settings.clusterId()));
        wipe();
        inventory = new Inventory(settings);
        watch = api.watch();
        inventory.load(api.snapshot());
        install("first");
        node("a", "10.60.1.1", "fd00:60::1:1");
        node("b", "10.60.1.2", "fd00:60::1:2");
    }

    /** The first pool is automatic, and the second manual. */
    static Settings settings(String automatic, String manual) {
        // A fixed check keeps the steps independent of the time at which a Node first passes.
        return settings(automatic, manual, Optional.of(10_256));
    }

    static Settings settings(String automatic, String manual, Optional<Integer> proxyHealthPort) {
        AddressPool second = AddressPool.parse(manual);
        return new Settings(
                "k",
                List.of(AddressPool.parse(automatic), second),
                List.of(second.name()),
                ForwardingChoice.AUTO,
                Optional.empty(),
                proxyHealthPort,
                Duration.ofSeconds(1),
                Duration.ofSeconds(1),
                DRAIN);
    }

    static ServiceId id(String name) {
        int slash = name.indexOf('/');
        return new ServiceId(slash < 0 ? "shop" : name.substring(0, slash), name.substring(slash + 1));
    }

    void wipe() {
        var _ = client.control()
                .apply(ApplyRequest.newBuilder().setSite(NETWORK).setPrune(true).build());
    }

    /** Writes as an operator would. */
    void operatorApplies(Site site) {
        catchUp(client.control()
                .apply(ApplyRequest.newBuilder().setSite(site).build())
                .getRevision());
    }

    void operatorApplies(String manifest) {
        operatorApplies(ManifestReader.read("manifest", manifest));
    }

    /** Forgets everything that a process has in memory. */
    void restart(Settings settings) {
        queue.clear();
        timers.clear();
        inventory = new Inventory(settings);
        watch = api.watch();
        inventory.load(api.snapshot());
        services.values().forEach(inventory::put);
        nodes.values().forEach(inventory::put);
        inventory.beginLeading(now);
    }

    void install(String uid) {
        store(new KubeService(ServiceId.API_SERVER, uid, "", false, false, Optional.empty(), PublishedStatus.NONE));
    }

    void node(String name, String... addresses) {
        var node = new KubeNode(name, Stream.of(addresses).map(IpAddress::parse).toList(), false);
        nodes.put(name, node);
        inventory.put(node);
    }

    void removeNode(String name) {
        nodes.remove(name);
        inventory.removeNode(name);
    }

    void put(String name, Specs spec) {
        KubeService old = services.getOrDefault(
                id(name), new KubeService(id(name), name, "", false, false, Optional.empty(), PublishedStatus.NONE));
        store(new KubeService(
                old.id(), old.uid(), "", old.deleting(), old.finalizer(), Optional.of(spec.build()), old.status()));
    }

    void apply(String name, Specs spec) {
        put(name, spec);
        settle();
    }

    void delete(String name) {
        Optional.ofNullable(services.get(id(name)))
                .ifPresent(old -> store(
                        new KubeService(old.id(), old.uid(), "", true, old.finalizer(), old.spec(), old.status())));
    }

    void store(KubeService service) {
        if (service.deleting() && !service.finalizer()) {
            services.remove(service.id());
            inventory.removeService(service.id());
        } else {
            services.put(service.id(), service);
            inventory.put(service);
        }
    }

    void advance(Duration time) {
        now = now.plus(time);
        timers.forEach((key, due) -> {
            if (!due.isAfter(now)) {
                queue.add(key);
            }
        });
        settle();
    }

    void settle() {
        assertTrue(run(STEPS_MAX), () -> "no fixed point; the last step was " + steps.getLast());
    }

    /** Performs at most this many steps, and returns true if none is left. */
    boolean run(int limit) {
        int end = steps.size() + limit;
        queue.addAll(inventory.takeDirty());
        while (!queue.isEmpty() && steps.size() < end) {
            Key key = queue.removeFirst();
            timers.remove(key);
            perform(key, Reconciler.next(inventory, key, now));
            queue.addAll(inventory.takeDirty());
        }
        return queue.isEmpty();
    }

    /** Reconciles while health checks run, until the condition holds. */
    void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TestCluster.TIMEOUT.toNanos();
        settle();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() < deadline, services::toString);
            poll();
            settle();
        }
    }

    private void perform(Key key, Step step) {
        if (!(step instanceof Step.Done || step instanceof Step.Wait)) {
            steps.add(step);
        }
        switch (step) {
            case Step.Done _, Step.Keep _ -> {}
            case Step.Wait(var until) -> timers.put(key, until);
            case Step.Write write -> write(key, write);
            case Step.Verify verify -> inventory.confirm(verify);
            case Step.AddFinalizer(var old) -> update(old, true, old.status());
            case Step.RemoveFinalizer(var old) -> update(old, false, old.status());
            case Step.Publish(var old, var status, var recorded) -> {
                update(old, old.finalizer(), status);
                events.addAll(recorded);
            }
        }
    }

    private void update(KubeService old, boolean finalizer, PublishedStatus status) {
        store(new KubeService(old.id(), old.uid(), "", old.deleting(), finalizer, old.spec(), status));
    }

    private void write(Key key, Step.Write step) {
        long planned = inventory.revision();
        Optional<ServiceBatch> batch = ServiceBatch.plan(inventory, key, queue, now);
        try {
            long revision = api.write(batch.<Step.Write>map(ServiceBatch::write).orElse(step), planned);
            assertNotEquals(planned, revision, () -> "this write changed nothing: " + step);
            catchUp(revision);
        } catch (RejectedException e) {
            String message = String.valueOf(e.getMessage());
            // Health is not part of the revision, so a listener's move can race with a first health check.
            if (e.isConflict() || message.contains("has no eligible members")) {
                steps.removeLast();
                poll();
                queue.add(key);
                return;
            }
            rejections.add(message);
            if (batch.isPresent()) {
                inventory.split(batch.get());
                queue.addFirst(key);
                return;
            }
            if (step instanceof Step.Upsert upsert) {
                e.fieldErrors().forEach(error -> inventory.avoidRejectedVip(upsert, error.field()));
            }
            if (key instanceof Key.OfService(var id)) {
                perform(key, Reconciler.failed(inventory, id, Reconciler.REJECTED, message));
            }
        }
    }

    private void catchUp(long revision) {
        while (inventory.revision() < revision) {
            poll();
        }
    }

    private void poll() {
        api.poll(watch, Duration.ofSeconds(1)).forEach(inventory::apply);
    }

    /** Returns the controller's objects as the cluster has them. */
    Site objects() {
        return export(inventory.ownership().selector());
    }

    Site export(String selector) {
        return client.linearizable()
                .export(ExportRequest.newBuilder().setLabelSelector(selector).build())
                .getSite();
    }

    KubeService service(String name) {
        return Objects.requireNonNull(services.get(id(name)));
    }

    String addresses(String name) {
        return service(name).status().addresses().stream()
                .map(IpAddress::toString)
                .collect(Collectors.joining(" "));
    }

    PublishedStatus.Condition programmed(String name) {
        return service(name).status().condition(PublishedStatus.PROGRAMMED).orElseThrow();
    }

    boolean serving(String name) {
        return service(name).status().is(PublishedStatus.SERVING);
    }
}
