package io.quorumlb.kube.runtime;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.quorumlb.client.QuorumlbClient;
import io.quorumlb.client.QuorumlbException;
import io.quorumlb.client.RejectedException;
import io.quorumlb.client.UnavailableException;
import io.quorumlb.client.UnknownOutcomeException;
import io.quorumlb.kube.apiserver.EventRecorder;
import io.quorumlb.kube.apiserver.KubeApi;
import io.quorumlb.kube.apiserver.KubeCodec;
import io.quorumlb.kube.apiserver.Leadership;
import io.quorumlb.kube.balancer.BalancerApi;
import io.quorumlb.kube.balancer.BalancerFeed;
import io.quorumlb.kube.model.KubeEvent;
import io.quorumlb.kube.model.ServiceId;
import io.quorumlb.kube.model.Settings;
import io.quorumlb.kube.reconcile.Inventory;
import io.quorumlb.kube.reconcile.Key;
import io.quorumlb.kube.reconcile.Ownership;
import io.quorumlb.kube.reconcile.Reconciler;
import io.quorumlb.kube.reconcile.ServiceBatch;
import io.quorumlb.kube.reconcile.Step;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The controller's loop: it applies updates to the inventory, takes a key from the queue and performs that key's next
 * step. A failed key is retried later while the others continue. A standby keeps its inventory current and performs nothing.
 */
public final class Controller {
    private static final Logger LOG = LoggerFactory.getLogger(Controller.class);
    private static final Duration TICK = Duration.ofMillis(250);
    private static final Duration CATCH_UP = Duration.ofSeconds(10);
    private static final Duration STALLED = Duration.ofMinutes(2);
    private static final int VERIFICATIONS_MAX = 8;

    private final Inventory inventory;
    private final Inbox inbox;
    private final KubeApi kubernetes;
    private final EventRecorder events;
    private final Leadership leadership;
    private final BalancerApi balancer;
    private final BalancerFeed feed;
    private final WorkQueue queue = new WorkQueue();
    private final ControllerMetrics metrics = new ControllerMetrics();
    /** Limits the verifier's queue to one task per Service. */
    private final Set<Key> verifying = new HashSet<>();

    private final ExecutorService verifier = Executors.newFixedThreadPool(
            VERIFICATIONS_MAX, Thread.ofVirtual().name("verify-", 0).factory());
    private final List<Thread> watches = new ArrayList<>();
    private final Instant started = Instant.now();
    private final long startedNanos = System.nanoTime();
    private volatile long lastTurnNanos = System.nanoTime();
    private long lastReadyNanos = System.nanoTime();
    private long writesResumeNanos = System.nanoTime();

    /** Uses clients that the caller closes. */
    public Controller(
            Settings settings,
            KubeCodec codec,
            KubernetesClient kubernetesClient,
            QuorumlbClient quorumlbClient,
            Leadership leadership) {
        this.leadership = leadership;
        inventory = new Inventory(settings);
        inbox = new Inbox(inventory);
        kubernetes = new KubeApi(kubernetesClient, codec, inbox::post);
        events = new EventRecorder(kubernetesClient);
        balancer = new BalancerApi(quorumlbClient, new Ownership(settings.clusterId()));
        feed = new BalancerFeed(balancer, inbox::post);
    }

    /** Runs until the Lease is lost or released, or should go to a replica that can reach both clusters. */
    public void run() throws InterruptedException {
        watches.add(Thread.ofVirtual().name("quorumlb-watch").start(feed));
        watches.addAll(kubernetes.start());
        try {
            while (watchProblem().isPresent()) {
                standBy();
            }
            leadership.start();
            lastReadyNanos = System.nanoTime();
            while (leadership.state() == Leadership.State.STANDBY) {
                standBy();
            }
            inventory.beginLeading(now());
            while (isLeading()) {
                checkHealth();
                if (lastTurnNanos - lastReadyNanos > STALLED.toNanos()) {
                    LOG.error("event=resigning {}", readinessProblem().orElse(""));
                    leadership.resign();
                }
                lead();
            }
        } finally {
            watches.forEach(Thread::interrupt);
            verifier.shutdownNow();
        }
    }

    private void standBy() throws InterruptedException {
        checkHealth();
        inbox.drain(TICK);
        var _ = inventory.takeDirty();
    }

    private void checkHealth() {
        for (Thread watch : watches) {
            if (!watch.isAlive()) {
                throw new IllegalStateException("thread %s has ended".formatted(watch.getName()));
            }
        }
        lastTurnNanos = System.nanoTime();
        if (readinessProblem().isEmpty()) {
            lastReadyNanos = lastTurnNanos;
        }
        updateGauges();
    }

    private void lead() throws InterruptedException {
        // Checked before the drain, which then includes every object of the last list.
        boolean watching = kubernetes.problem().isEmpty();
        inbox.drain(Duration.ZERO);
        inventory.takeDirty().forEach(queue::add);
        Optional<Key> key =
                watching && isLeading() && inventory.isComplete() ? queue.take(System.nanoTime()) : Optional.empty();
        if (key.isEmpty()) {
            inbox.drain(TICK);
            return;
        }
        long start = System.nanoTime();
        try {
            perform(key.get(), Reconciler.next(inventory, key.get(), now()));
        } catch (RuntimeException e) {
            retry(key.get(), e);
        }
        metrics.reconcile.record(Duration.ofNanos(System.nanoTime() - start));
    }

    /** Each write returns through a watch and marks its key again, which leads to the next step. */
    private void perform(Key key, Step step) throws InterruptedException {
        switch (step) {
            case Step.Done _ -> queue.resetBackoff(key);
            case Step.Wait(var until) -> {
                queue.resetBackoff(key);
                queue.addAt(
                        key, System.nanoTime() + Duration.between(now(), until).toNanos());
            }
            case Step.Keep(var reason) -> LOG.warn("event=orphan-kept {} {}", key, reason);
            case Step.Write write -> write(key, write);
            case Step.Verify verify -> verify(key, verify);
            case Step.Publish publish -> publish(publish);
            case Step.AddFinalizer(var service) -> {
                kubernetes.addFinalizer(service);
                events.record(service, KubeEvent.normal("EnsuringLoadBalancer", "Ensuring load balancer"));
            }
            case Step.RemoveFinalizer(var service) -> {
                kubernetes.removeFinalizer(service);
                events.record(service, KubeEvent.normal("DeletedLoadBalancer", "Deleted load balancer"));
            }
        }
    }

    private void publish(Step.Publish step) {
        kubernetes.publish(step.service(), step.status());
        step.events().forEach(event -> events.record(step.service(), event));
    }

    private void write(Key key, Step.Write step) throws InterruptedException {
        if (feed.problem().isPresent()) {
            fail(key, "Unavailable", "lbkube cannot read quorumlb: see its log");
            return;
        }
        if (writesResumeNanos - System.nanoTime() > 0) {
            queue.addAt(key, writesResumeNanos);
            return;
        }
        if (step instanceof Step.Prune ? !mayDelete(key) : !isLeading()) {
            metrics.conflicts.increment();
            queue.retry(key, System.nanoTime());
            return;
        }
        long plannedAt = inventory.revision();
        Optional<ServiceBatch> batch = ServiceBatch.plan(inventory, key, queue.waiting(), now());
        try {
            long revision =
                    balancer.write(batch.<Step.Write>map(ServiceBatch::write).orElse(step), plannedAt);
            if (revision == plannedAt) {
                fail(
                        key,
                        Reconciler.REJECTED,
                        "the write changed nothing: restore any quorumlb.io labels that were edited in quorumlb");
                return;
            }
            LOG.info(
                    "event={} {} revision={}",
                    step instanceof Step.Prune ? "objects-deleted" : "objects-written",
                    key,
                    revision);
            batch.stream()
                    .flatMap(all -> all.services().stream().skip(1))
                    .forEach(other ->
                            LOG.info("event=objects-written {} revision={}", new Key.OfService(other), revision));
            metrics.writes.increment();
            metrics.deletions.increment(step instanceof Step.Prune ? 1 : 0);
            catchUp(key, revision);
            // In a burst of new Services, the status must not wait for the writes of all the others.
            if (Reconciler.next(inventory, key, now()) instanceof Step.Verify verify) {
                verify(key, verify);
            }
        } catch (RejectedException e) {
            if (e.isConflict()) {
                metrics.conflicts.increment();
                catchUp(key, plannedAt + 1);
                return;
            }
            if (batch.isPresent()) {
                inventory.split(batch.get());
                queue.addFirst(key);
                return;
            }
            if (step instanceof Step.Upsert upsert) {
                e.fieldErrors().forEach(error -> inventory.avoidRejectedVip(upsert, error.field()));
            }
            fail(key, Reconciler.REJECTED, "quorumlb rejected the change: " + e.getMessage());
        } catch (UnavailableException | UnknownOutcomeException e) {
            if (e instanceof UnavailableException unavailable
                    && unavailable.retryAfter().isPresent()) {
                // The cluster is overloaded. A new snapshot, or the writes of other keys, would add to the load.
                writesResumeNanos =
                        System.nanoTime() + unavailable.retryAfter().get().toNanos();
                throw e;
            }
            // A snapshot needs a quorum, so further writes fail at once until there is one.
            feed.resync();
            throw e;
        }
    }

    /** Trusts no cache: the API server must confirm the installation, the Service's state and the Lease. */
    private boolean mayDelete(Key key) {
        return isCurrent(ServiceId.API_SERVER)
                && (!(key instanceof Key.OfService(var id)) || isCurrent(id))
                && leadership.confirm();
    }

    private boolean isCurrent(ServiceId id) {
        return kubernetes.read(id).equals(inventory.service(id));
    }

    private void catchUp(Key key, long revision) throws InterruptedException {
        if (!inbox.awaitRevision(revision, CATCH_UP)) {
            feed.resync();
        }
        // The key goes last, so that a deleted Service's pools and addresses are released before its finalizer.
        inventory.takeDirty().stream().filter(other -> !other.equals(key)).forEach(queue::add);
        queue.add(key);
    }

    private void verify(Key key, Step.Verify step) {
        if (!verifying.add(key)) {
            return;
        }
        long revision = inventory.revision();
        verifier.execute(() -> {
            Optional<String> problem = awaitSwitches(step, revision);
            inbox.post(_ -> {
                verifying.remove(key);
                if (problem.isEmpty()) {
                    inventory.confirm(step);
                    queue.addFirst(key);
                } else if (inventory.revision() > revision) {
                    // The switches may just be installing a later write.
                    queue.add(key);
                } else {
                    fail(key, "NotInstalled", problem.get());
                }
            });
        });
    }

    private Optional<String> awaitSwitches(Step.Verify step, long revision) {
        try {
            return balancer.verify(step, revision);
        } catch (QuorumlbException e) {
            return Optional.of("cannot verify the switches: " + e.getMessage());
        }
    }

    /** Schedules a retry, and shows the reason on the Service. */
    private void fail(Key key, String reason, String message) {
        LOG.warn("event=step-failed {} {}", key, message);
        metrics.errors.increment();
        queue.retry(key, System.nanoTime());
        try {
            if (isLeading()
                    && key instanceof Key.OfService(var id)
                    && Reconciler.failed(inventory, id, reason, message) instanceof Step.Publish step) {
                publish(step);
            }
        } catch (KubernetesClientException e) {
            retry(key, e);
        }
    }

    private void retry(Key key, RuntimeException error) {
        queue.retry(key, System.nanoTime());
        if (error instanceof KubernetesClientException e
                && (e.getCode() == HttpURLConnection.HTTP_CONFLICT
                        || e.getCode() == HttpURLConnection.HTTP_NOT_FOUND)) {
            metrics.conflicts.increment();
            return;
        }
        metrics.errors.increment();
        if (error instanceof KubernetesClientException || error instanceof QuorumlbException) {
            LOG.warn("event=step-failed {} {}", key, error.getMessage());
        } else {
            LOG.error("event=defect {}", key, error);
        }
    }

    /** Returns the time by the monotonic clock, so that a step of the wall clock ends no drain. */
    private Instant now() {
        return started.plusNanos(System.nanoTime() - startedNanos);
    }

    private boolean isLeading() {
        return leadership.state() == Leadership.State.LEADING;
    }

    private void updateGauges() {
        metrics.leader.set(isLeading() ? 1 : 0);
        metrics.ready.set(readinessProblem().isEmpty() ? 1 : 0);
        metrics.queued.set(queue.size());
        metrics.retrying.set(queue.retrying());
        metrics.incomplete.set(inventory.incompleteServices());
    }

    Optional<String> livenessProblem() {
        return System.nanoTime() - lastTurnNanos > STALLED.toNanos()
                ? Optional.of("the reconcile loop has stalled")
                : Optional.empty();
    }

    Optional<String> readinessProblem() {
        return watchProblem().or(leadership::problem);
    }

    private Optional<String> watchProblem() {
        return kubernetes.problem().or(feed::problem);
    }

    String renderMetrics() {
        return metrics.render();
    }
}
