package io.quorumlb.verify.cluster;

import io.quorumlb.proto.v1.NodeReport;
import io.quorumlb.proto.v1.PoolReport;
import java.util.function.Function;

/**
 * The digests of the lab's pools, each shortened to 16 hexadecimal digits. A missing digest is empty.
 *
 * @param web of pool web
 * @param web2 of pool web2
 * @param web6 of pool web6
 */
record PoolDigests(String web, String web2, String web6) {
    private static final int DIGITS = 16;

    /** Collects and shortens each pool's digest. */
    static PoolDigests of(Function<LabPool, String> digest) {
        return new PoolDigests(
                shortened(digest.apply(LabPool.WEB)),
                shortened(digest.apply(LabPool.WEB2)),
                shortened(digest.apply(LabPool.WEB6)));
    }

    /** Returns the installed digests from a node's report. */
    static PoolDigests installed(NodeReport report) {
        return of(pool -> report.getPoolsList().stream()
                .filter(one -> one.getPoolId() == pool.id())
                .map(PoolReport::getInstalledDigest)
                .findFirst()
                .orElse(""));
    }

    /** Returns the digest of one pool's table. */
    String of(LabPool pool) {
        return switch (pool) {
            case WEB -> web;
            case WEB2 -> web2;
            case WEB6 -> web6;
        };
    }

    /** Returns these tables with another one for pool web. */
    PoolDigests withWeb(String digest) {
        return new PoolDigests(digest, web2, web6);
    }

    private static String shortened(String digest) {
        return digest.substring(0, Math.min(DIGITS, digest.length()));
    }

    @Override
    public String toString() {
        return "web %s, web2 %s, web6 %s".formatted(web, web2, web6);
    }
}
