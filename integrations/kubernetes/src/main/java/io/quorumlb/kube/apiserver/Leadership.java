package io.quorumlb.kube.apiserver;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElectionConfig;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElector;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaderElectionRecord;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.Lock;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leader election by a Lease. The library reports a loss only from its own thread, which is too late after a process pause.
 * Leadership therefore also expires by the monotonic clock, two thirds of the lease duration after the last renewal began.
 */
public final class Leadership {
    private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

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
    private volatile State state = State.STANDBY;
    private volatile long renewedNanos;
    private volatile Optional<String> problem = Optional.empty();
    private volatile CompletableFuture<?> election = new CompletableFuture<>();

    /** Describes the Lease without contending for it yet. */
    public Leadership(KubernetesClient client, String namespace, String name, Duration duration) {
        this.client = client;
        this.namespace = namespace;
        this.name = name;
        this.duration = duration;
        this.renewDeadline = duration.multipliedBy(2).dividedBy(3);
    }

    /** Contends for the Lease in the background. */
    public void start() {
        var callbacks = new LeaderCallbacks(
                () -> state = State.LEADING,
                () -> state = State.LOST,
                leader -> LOG.info(
                        "event=leader-changed leader={} self={}",
                        Objects.requireNonNullElse(leader, "none"),
                        identity.equals(leader)));
        var config = new LeaderElectionConfig(
                new ObservedLock(), duration, renewDeadline, renewDeadline.dividedBy(5), callbacks, true, name);
        election = new LeaderElector(client, config, Thread::startVirtualThread).start();
    }

    /** Returns the state without a request. */
    public State state() {
        boolean expired = state == State.LEADING && System.nanoTime() - renewedNanos > renewDeadline.toNanos();
        return expired || election.isDone() ? State.LOST : state;
    }

    /** Returns the error of the last attempt to read or write the Lease. */
    public Optional<String> problem() {
        return problem;
    }

    /**
     * Returns true if the API server names this process as the holder right now.
     *
     * @throws KubernetesClientException if it does not respond
     */
    public boolean confirm() {
        var lease = client.leases().inNamespace(namespace).withName(name).get();
        return lease != null && identity.equals(lease.getSpec().getHolderIdentity()) && state() == State.LEADING;
    }

    /** Releases the Lease, so that a standby need not wait for its expiry. */
    public void resign() {
        election.cancel(true);
    }

    /** Records the time of each renewal, and the errors that the library would only log. */
    private final class ObservedLock implements Lock {
        private final LeaseLock lock = new LeaseLock(namespace, name, identity);

        @Override
        public @Nullable LeaderElectionRecord get(KubernetesClient api) {
            try {
                LeaderElectionRecord current = lock.get(api);
                if (current != null) {
                    problem = Optional.empty();
                }
                return current;
            } catch (KubernetesClientException e) {
                throw recorded(e);
            }
        }

        @Override
        public void create(KubernetesClient api, LeaderElectionRecord next) {
            renew(() -> lock.create(api, next));
        }

        @Override
        public void update(KubernetesClient api, LeaderElectionRecord next) {
            renew(() -> lock.update(api, next));
        }

        private void renew(Runnable write) {
            long start = System.nanoTime();
            try {
                write.run();
                renewedNanos = start;
            } catch (KubernetesClientException e) {
                throw recorded(e);
            }
        }

        private KubernetesClientException recorded(KubernetesClientException error) {
            if (problem.isEmpty()) {
                LOG.warn("event=lease-failed {}", error.getMessage());
            }
            problem = Optional.of("cannot use Lease %s/%s: %s".formatted(namespace, name, error.getMessage()));
            return error;
        }

        @Override
        public String identity() {
            return identity;
        }

        @Override
        public String describe() {
            return lock.describe();
        }
    }
}
