package io.quorumlb.node.probe;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.node.core.health.state.ProbeTarget;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Chooses the HTTP version for each member. Thread-safe.
 *
 * <p>HTTP/1.1 comes first, because a server that offers both may route all of HTTP/2 to gRPC. A member that passed a
 * probe over HTTP/2 is remembered, so that it does not see a rejected connection before every probe.
 */
final class HttpVersions {
    private static final Duration REMEMBERED = Duration.ofHours(1);
    private static final int MEMBERS_MAX = 65_536;

    enum Version {
        HTTP_1_1("http/1.1"),
        HTTP_2("h2");

        private final String alpn;

        Version(String alpn) {
            this.alpn = alpn;
        }

        String alpn() {
            return alpn;
        }
    }

    private record Key(int memberId, MemberKey address) {
        static Key of(ProbeTarget target) {
            return new Key(target.memberId(), target.destination());
        }
    }

    private final Cache<Key, Version> passed = Caffeine.newBuilder()
            .maximumSize(MEMBERS_MAX)
            .expireAfterWrite(REMEMBERED)
            .build();

    /** Returns the version to try first. */
    Version first(ProbeTarget target) {
        return Optional.ofNullable(passed.getIfPresent(Key.of(target))).orElse(Version.HTTP_1_1);
    }

    /** Returns the version to try after a connection produced no status; empty if no other version can help. */
    static Optional<Version> after(Version tried, MonitorCheck.Http check, IOException failure) {
        return switch (ProbeFailure.kindOf(failure)) {
            case SILENT, CERTIFICATE -> Optional.empty();
            case WANTS_HTTP_2, NOT_PROCESSED -> Optional.of(Version.HTTP_2);
            // Over TLS, servers reject a protocol with an alert of their choice or just close.
            case TIMEOUT, OTHER ->
                tried == Version.HTTP_2
                        ? Optional.of(Version.HTTP_1_1)
                        : check.tls().map(_ -> Version.HTTP_2);
        };
    }

    /** Records the result of a request. */
    void record(ProbeTarget target, Version version, boolean success) {
        if (success && version == Version.HTTP_2) {
            passed.asMap().putIfAbsent(Key.of(target), version);
        } else {
            passed.invalidate(Key.of(target));
        }
    }
}
