package io.quorumlb.kube.apiserver;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpecBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leader election by a Lease, on the monotonic clock alone. A standby takes a Lease that it has seen unchanged for the
 * Lease's duration. A leader stops two thirds of that time after its last renewal began.
 *
 * <p>The library's elector compares the holder's wall clock with its own. Earlier releases use it, so the Lease still
 * gets every field that it reads.
 */
public final class Leadership {
    private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);
    private static final Optional<String> NOT_READ = Optional.of("has not read the Lease yet");

    /** A process that has lost the lease exits. */
    public enum State {
        STANDBY,
        LEADING,
        LOST
    }

    private final KubernetesClient client;
    private final String namespace;
    private final String name;
    private final String identity = System.getenv().getOrDefault("HOSTNAME", "lbkube") + "_" + UUID.randomUUID();
    private final Duration duration;
    private final Duration renewDeadline;
    private final LongSupplier nanoTime;
    private final AtomicReference<State> state = new AtomicReference<>(State.STANDBY);
    private volatile long renewedNanos;
    private volatile Optional<String> problem = NOT_READ;

    private LeaseSpec observed = new LeaseSpec();
    private long observedNanos;

    /** Describes the Lease without contending for it yet. */
    public Leadership(KubernetesClient client, String namespace, String name, Duration duration) {
        this(client, namespace, name, duration, System::nanoTime);
    }

    Leadership(KubernetesClient client, String namespace, String name, Duration duration, LongSupplier nanoTime) {
        this.client = client;
        this.namespace = namespace;
        this.name = name;
        this.duration = duration;
        this.renewDeadline = duration.multipliedBy(2).dividedBy(3);
        this.nanoTime = nanoTime;
    }

    /** Contends for the Lease in the background. */
    public void start() {
        Thread.ofVirtual().name("lease").start(() -> {
            try {
                while (state() != State.LOST) {
                    contend();
                    Thread.sleep(renewDeadline.dividedBy(5));
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                state.set(State.LOST);
            }
        });
    }

    /** Returns the state without a request. */
    public State state() {
        if (state.get() == State.LEADING && nanoTime.getAsLong() - renewedNanos > renewDeadline.toNanos()) {
            state.set(State.LOST);
        }
        return state.get();
    }

    /** Returns the reason why the Lease is not known to be usable: no attempt has succeeded yet, or the last one failed. */
    public Optional<String> problem() {
        return problem;
    }

    /**
     * Returns true if the API server names this process as the holder right now.
     *
     * @throws KubernetesClientException if it does not respond
     */
    public boolean confirm() {
        return isOwn(spec(Optional.ofNullable(resource().get()))) && state() == State.LEADING;
    }

    /** Stops leading and releases the Lease, so that a standby need not wait for its expiry. */
    public void resign() {
        state.set(State.LOST);
        try {
            release();
        } catch (KubernetesClientException e) {
            record(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void release() throws InterruptedException {
        Optional<Lease> lease = isOwn(observed) ? read() : Optional.empty();
        if (isOwn(spec(lease))) {
            write(lease, spec(lease).edit().withHolderIdentity("").build());
        }
    }

    /** Makes one attempt to acquire or renew the Lease. */
    synchronized void contend() throws InterruptedException {
        try {
            Optional<Lease> lease = read();
            LeaseSpec current = spec(lease);
            observe(current);
            boolean heldByAnother = !isOwn(current) && !holder(current).isEmpty();
            if (heldByAnother) {
                state.compareAndSet(State.LEADING, State.LOST);
            }
            if (state() != State.LOST && (!heldByAnother || hasExpired())) {
                long start = nanoTime.getAsLong();
                LeaseSpec next = renewed(current);
                write(lease, next);
                observe(next);
                renewedNanos = start;
                state.compareAndSet(State.STANDBY, State.LEADING);
            }
            problem = Optional.empty();
        } catch (KubernetesClientException e) {
            // After a conflict, the next attempt sees the replica that was faster.
            if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
                record(e);
            }
        }
    }

    private void observe(LeaseSpec current) {
        if (!holder(current).equals(holder(observed))) {
            LOG.info(
                    "event=leader-changed leader={} self={}",
                    holder(current).isEmpty() ? "none" : holder(current),
                    isOwn(current));
        }
        if (!current.equals(observed)) {
            observed = current;
            observedNanos = nanoTime.getAsLong();
        }
    }

    private boolean hasExpired() {
        Integer seconds = observed.getLeaseDurationSeconds();
        return nanoTime.getAsLong() - observedNanos
                > (seconds == null ? duration : Duration.ofSeconds(seconds)).toNanos();
    }

    private LeaseSpec renewed(LeaseSpec current) {
        var now = ZonedDateTime.now(ZoneOffset.UTC);
        var next = new LeaseSpecBuilder(current)
                .withHolderIdentity(identity)
                .withLeaseDurationSeconds((int) duration.plusMillis(999).toSeconds())
                .withRenewTime(now);
        if (!isOwn(current)) {
            next.withAcquireTime(now)
                    .withLeaseTransitions(Objects.requireNonNullElse(current.getLeaseTransitions(), -1) + 1);
        }
        return next.build();
    }

    private Optional<Lease> read() throws InterruptedException {
        return BoundedRequest.call(
                duration, () -> Optional.ofNullable(resource().get()));
    }

    /** Fails with a conflict if the Lease has changed since it was read. */
    private void write(Optional<Lease> current, LeaseSpec spec) throws InterruptedException {
        var next = client.resource(new LeaseBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withName(name)
                .withResourceVersion(current.map(lease -> lease.getMetadata().getResourceVersion())
                        .orElse(null))
                .endMetadata()
                .withSpec(spec)
                .build());
        var _ = BoundedRequest.call(
                duration, () -> current.isEmpty() ? next.create() : next.patch(PatchContext.of(PatchType.JSON_MERGE)));
    }

    private void record(KubernetesClientException error) {
        if (problem.isEmpty() || problem.equals(NOT_READ)) {
            LOG.warn("event=lease-failed {}", error.getMessage());
        }
        problem = Optional.of("cannot use Lease %s/%s: %s".formatted(namespace, name, error.getMessage()));
    }

    private Resource<Lease> resource() {
        return client.leases().inNamespace(namespace).withName(name);
    }

    private boolean isOwn(LeaseSpec spec) {
        return identity.equals(holder(spec));
    }

    private static LeaseSpec spec(Optional<Lease> lease) {
        return lease.map(Lease::getSpec).orElseGet(LeaseSpec::new);
    }

    private static String holder(LeaseSpec spec) {
        return KubeCodec.text(spec.getHolderIdentity());
    }
}
