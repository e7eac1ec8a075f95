package io.quorumlb.kube.apiserver;

import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Limits the time of a whole request. The library's timeout does not cover a response whose body stalls. */
final class BoundedRequest {
    private BoundedRequest() {}

    /**
     * Returns the request's result.
     *
     * @throws KubernetesClientException if the request fails or exceeds the limit
     */
    static <T> T call(Duration limit, Callable<T> request) throws InterruptedException {
        var task = new FutureTask<>(request);
        Thread.startVirtualThread(task);
        try {
            return task.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KubernetesClientException failure
                    ? failure
                    : new KubernetesClientException(String.valueOf(e.getCause()), e);
        } catch (TimeoutException e) {
            throw new KubernetesClientException("no response within %d s".formatted(limit.toSeconds()), e);
        } finally {
            task.cancel(true);
        }
    }
}
