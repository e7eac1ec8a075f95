package io.quorumlb.kube.apiserver;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.KubernetesResourceList;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.AnyNamespaceOperation;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An informer that retries forever, and knows when its handlers have received a complete list. An API server or a proxy
 * can keep a watch open and send nothing, so a quiet watch is compared with a list, and replaced if it has missed a change.
 */
final class ResourceWatch<T extends HasMetadata> implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(ResourceWatch.class);

    /** Two intervals, a list and the grace period take less than two minutes. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(45);

    private static final Duration LIST_TIMEOUT = Duration.ofSeconds(20);

    /** The time in which a working watch delivers a change that the list already has. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private final String kind;
    private final AnyNamespaceOperation<T, ? extends KubernetesResourceList<T>, ?> resources;
    private final Consumer<T> changed;
    private final Consumer<T> deleted;

    /** The objects as the handlers know them. An informer's own store is ahead by its queued notifications. */
    private final Map<String, T> delivered = new ConcurrentHashMap<>();

    private volatile Session session;
    private volatile Optional<String> unverified = Optional.empty();
    private String checkedVersion = "";

    ResourceWatch(
            String kind,
            AnyNamespaceOperation<T, ? extends KubernetesResourceList<T>, ?> resources,
            Consumer<T> changed,
            Consumer<T> deleted) {
        this.kind = kind;
        this.resources = resources;
        this.changed = changed;
        this.deleted = deleted;
        this.session = new Session(resources.runnableInformer(0));
    }

    /** Watches until the thread is interrupted. */
    @Override
    public void run() {
        start();
        try {
            while (true) {
                Thread.sleep(CHECK_INTERVAL);
                check(GRACE);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            session.informer.stop();
        }
    }

    void start() {
        Session started = session;
        var _ = started.informer
                .addEventHandler(started)
                .exceptionHandler((_, error) -> {
                    LOG.warn("event=watch-failed kind={} {}", kind, describe(error));
                    return true;
                })
                .start();
    }

    /** Verifies the watch if it has delivered neither a change nor a bookmark since the last check. */
    void check(Duration grace) throws InterruptedException {
        try {
            if (isQuiet() && !isCurrent()) {
                Thread.sleep(grace);
                if (isQuiet()) {
                    LOG.warn("event=watch-stale kind={} the watch has missed a change; restarting it", kind);
                    restart();
                }
            }
            unverified = Optional.empty();
        } catch (KubernetesClientException e) {
            LOG.warn("event=watch-failed kind={} {}", kind, describe(e));
            unverified = Optional.of("cannot list the API server's %s: %s".formatted(kind, describe(e)));
        }
        checkedVersion = version();
    }

    private boolean isQuiet() {
        return version().equals(checkedVersion);
    }

    private String version() {
        return Objects.requireNonNullElse(session.informer.lastSyncResourceVersion(), "");
    }

    /** A list without a resource version is consistent with etcd, even if the API server's watch cache has stalled. */
    private boolean isCurrent() throws InterruptedException {
        List<T> listed =
                BoundedRequest.call(LIST_TIMEOUT, () -> resources.list().getItems());
        return session.listed
                && versions(listed).equals(versions(session.informer.getStore().list()));
    }

    private Map<String, String> versions(Collection<T> objects) {
        return objects.stream()
                .collect(Collectors.toMap(
                        Cache::metaNamespaceKeyFunc,
                        object -> KubeCodec.text(object.getMetadata().getResourceVersion())));
    }

    /** With an initial state, the informer lists consistently and reports only the differences, including deletions. */
    private void restart() {
        Session stale = session;
        synchronized (this) {
            session = new Session(resources.runnableInformer(0).initialState(List.copyOf(delivered.values()).stream()));
        }
        stale.informer.stop();
        start();
    }

    Optional<String> problem() {
        Session current = session;
        return current.listed && current.informer.isWatching()
                ? unverified
                : Optional.of("not watching the API server's " + kind);
    }

    Optional<T> get(String key) {
        return Optional.ofNullable(delivered.get(key));
    }

    private static String describe(Throwable error) {
        Throwable cause = error;
        while (cause.getCause() != null && !(cause instanceof ConnectException)) {
            cause = cause.getCause();
        }
        return cause instanceof ConnectException ? "cannot connect to the API server" : cause.toString();
    }

    /** One informer and its notifications, which are ignored once it has been replaced. */
    private final class Session implements ResourceEventHandler<T> {
        private final SharedIndexInformer<T> informer;

        /** The informer's own hasSynced() turns true while notifications are still queued. */
        private volatile boolean listed;

        Session(SharedIndexInformer<T> informer) {
            this.informer = informer;
        }

        @Override
        public void onBeforeList(String lastVersion) {
            listed = false;
        }

        @Override
        public void onList(String version, boolean empty) {
            listed = true;
        }

        @Override
        public void onAdd(T object) {
            synchronized (ResourceWatch.this) {
                if (equals(session)) {
                    delivered.put(Cache.metaNamespaceKeyFunc(object), object);
                    changed.accept(object);
                }
            }
        }

        @Override
        public void onUpdate(T previous, T object) {
            onAdd(object);
        }

        @Override
        public void onDelete(T object, boolean finalStateUnknown) {
            synchronized (ResourceWatch.this) {
                if (equals(session)) {
                    delivered.remove(Cache.metaNamespaceKeyFunc(object));
                    deleted.accept(object);
                }
            }
        }
    }
}
