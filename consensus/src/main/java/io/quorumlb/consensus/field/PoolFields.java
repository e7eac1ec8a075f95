package io.quorumlb.consensus.field;

import io.quorumlb.consensus.model.BalanceMethod;
import io.quorumlb.consensus.model.DnsSource;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.Labels;
import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.model.ServiceParts;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Tunnel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The fields of a {@link Pool} that clients can update in place. Field masks, the manifest diff, undo and the codec all
 * follow {@link #ALL}. The algorithm and the slot count are missing because they change through an upgrade.
 */
public final class PoolFields {
    public static final ObjectField<Pool, HealthMonitor> MONITOR =
            new ObjectField<>("monitor", "health monitor", Pool::monitor, Pool::withMonitor);
    public static final ObjectField<Pool, PoolGuards> GUARDS =
            new ObjectField<>("guards", "guards", Pool::guards, Pool::withGuards);
    public static final ObjectField<Pool, Integer> MIN_ELIGIBLE =
            new ObjectField<>("min_eligible", "min-eligible", Pool::minEligible, Pool::withMinEligible);

    public static final ObjectField<Pool, Integer> EXPECTED_HEALTHY =
            new ObjectField<>("expected_healthy", "expected-healthy", Pool::expectedHealthy, Pool::withExpectedHealthy);
    public static final ObjectField<Pool, Optional<FollowedPool>> FOLLOW =
            new ObjectField<>("follow,port", "followed pool", Pool::follow, Pool::withFollow);
    public static final ObjectField<Pool, Optional<DnsSource>> DNS =
            new ObjectField<>("dns", "DNS name", Pool::dns, Pool::withDns);

    public static final ObjectField<Pool, Forwarding> FORWARDING =
            new ObjectField<>("forwarding", "forwarding mode", Pool::forwarding, Pool::withForwarding);

    public static final ObjectField<Pool, Tunnel> TUNNEL =
            new ObjectField<>("tunnel", "tunnel", Pool::tunnel, Pool::withTunnel);
    public static final ObjectField<Pool, BalanceMethod> BALANCE =
            new ObjectField<>("balance", "balance method", Pool::balance, Pool::withBalance);
    public static final ObjectField<Pool, Integer> MEMBER_MAX_CONNECTIONS = new ObjectField<>(
            "member_max_connections", "connection limit", Pool::memberMaxConnections, Pool::withMemberMaxConnections);
    public static final ObjectField<Pool, OnFailure> ON_FAILURE =
            new ObjectField<>("on_failure", "on-failure", Pool::onFailure, Pool::withOnFailure);
    public static final ObjectField<Pool, Duration> TCP_IDLE_TIMEOUT = new ObjectField<>(
            "tcp_idle_timeout_millis", "TCP idle timeout", Pool::tcpIdleTimeout, Pool::withTcpIdleTimeout);
    public static final ObjectField<Pool, Duration> UDP_IDLE_TIMEOUT = new ObjectField<>(
            "udp_idle_timeout_millis", "UDP idle timeout", Pool::udpIdleTimeout, Pool::withUdpIdleTimeout);
    public static final ObjectField<Pool, Optional<Duration>> AFFINITY_TIMEOUT = new ObjectField<>(
            "affinity_timeout_millis", "affinity timeout", Pool::affinityTimeout, Pool::withAffinityTimeout);

    public static final ObjectField<Pool, Boolean> SINGLE_PRIMARY =
            new ObjectField<>("single_primary", "single-primary", Pool::singlePrimary, Pool::withSinglePrimary);

    public static final ObjectField<Pool, Boolean> HEALTHY_STANDBYS =
            new ObjectField<>("healthy_standbys", "healthy standbys", Pool::healthyStandbys, Pool::withHealthyStandbys);

    public static final ObjectField<Pool, Duration> LEASE =
            new ObjectField<>("lease_millis", "lease", Pool::lease, Pool::withLease);

    public static final ObjectField<Pool, Boolean> LOG_CONNECTIONS =
            new ObjectField<>("log_connections", "connection log", Pool::logConnections, Pool::withLogConnections);

    public static final ObjectField<Pool, Optional<Duration>> HOST_TIMEOUT =
            new ObjectField<>("host_timeout_millis", "host timeout", Pool::hostTimeout, Pool::withHostTimeout);

    public static final ObjectField<Pool, Boolean> PATH_CHECKS =
            new ObjectField<>("path_checks", "path checks", Pool::pathChecks, Pool::withPathChecks);

    public static final ObjectField<Pool, Integer> CONNECT_ATTEMPTS =
            new ObjectField<>("connect_attempts", "connect attempts", Pool::connectAttempts, Pool::withConnectAttempts);

    public static final ObjectField<Pool, Optional<ServiceParts>> SERVICE =
            new ObjectField<>("service", "service", Pool::service, Pool::withService);

    public static final ObjectField<Pool, Labels> LABELS = new ObjectField<>(
            "labels",
            "labels",
            pool -> pool.meta().labels(),
            (pool, labels) -> pool.withMeta(pool.meta().withLabels(labels)));

    /** All fields, in the order in which an update applies them. */
    public static final List<ObjectField<Pool, ?>> ALL = List.of(
            MONITOR,
            GUARDS,
            MIN_ELIGIBLE,
            EXPECTED_HEALTHY,
            FOLLOW,
            DNS,
            FORWARDING,
            TUNNEL,
            BALANCE,
            MEMBER_MAX_CONNECTIONS,
            ON_FAILURE,
            TCP_IDLE_TIMEOUT,
            UDP_IDLE_TIMEOUT,
            AFFINITY_TIMEOUT,
            SINGLE_PRIMARY,
            HEALTHY_STANDBYS,
            LEASE,
            LOG_CONNECTIONS,
            HOST_TIMEOUT,
            PATH_CHECKS,
            CONNECT_ATTEMPTS,
            SERVICE,
            LABELS);

    private PoolFields() {}
}
