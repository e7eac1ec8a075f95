package io.quorumlb.lbctl.session;

import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import java.util.function.Function;

/** Sends read requests to the cluster. */
public interface ClusterReader {
    /** Sends one request and returns its response. */
    <R> R read(Function<ControlServiceBlockingStub, R> call);

    /** Fetches all pages of a list and merges them. */
    default <R> R readAll(PagedList<R> list) {
        return list.all(this::read);
    }
}
