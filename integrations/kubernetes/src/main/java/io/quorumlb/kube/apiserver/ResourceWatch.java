package io.quorumlb.kube.apiserver;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.dsl.Informable;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.net.ConnectException;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An informer that retries forever, and knows when its handlers have received a complete list. */
final class ResourceWatch<T extends HasMetadata> implements ResourceEventHandler<T> {
    private static final Logger LOG = LoggerFactory.getLogger(ResourceWatch.class);

    private final String kind;
    private final SharedIndexInformer<T> informer;
    private final Consumer<T> changed;
    private final Consumer<T> deleted;
    /** The informer's own hasSynced() turns true while notifications are still queued. */
    private volatile boolean listed;

    ResourceWatch(String kind, Informable<T> resources, Consumer<T> changed, Consumer<T> deleted) {
        this.kind = kind;
        this.informer = resources.runnableInformer(0);
        this.changed = changed;
        this.deleted = deleted;
    }

    void start() {
        var _ = informer.addEventHandler(this)
                .exceptionHandler((_, error) -> {
                    Throwable cause = error;
                    while (cause.getCause() != null && !(cause instanceof ConnectException)) {
                        cause = cause.getCause();
                    }
                    LOG.warn(
                            "event=watch-failed kind={} {}",
                            kind,
                            cause instanceof ConnectException ? "cannot connect to the API server" : cause.toString());
                    return true;
                })
                .start();
    }

    Optional<String> problem() {
        return listed && informer.isWatching()
                ? Optional.empty()
                : Optional.of("not watching the API server's " + kind);
    }

    Optional<T> get(String key) {
        return Optional.ofNullable(informer.getStore().getByKey(key));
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
        changed.accept(object);
    }

    @Override
    public void onUpdate(T previous, T object) {
        changed.accept(object);
    }

    @Override
    public void onDelete(T object, boolean finalStateUnknown) {
        deleted.accept(object);
    }
}
