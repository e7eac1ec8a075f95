package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.object.ObjectType;
import io.quorumlb.lbctl.object.ObjectUpdate;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.ForwardingText;
import io.quorumlb.lbctl.output.MonitorText;
import io.quorumlb.lbctl.output.ObjectTable;
import io.quorumlb.lbctl.output.OnFailureText;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.PoolTimeouts;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.net.ConnectAttempts;
import io.quorumlb.net.Tunnel;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.BalanceMethod;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.HashAlgorithm;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.ListPoolsResponse;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.OnFailure;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.TunnelType;
import io.quorumlb.proto.v1.UpdatePoolRequest;
import java.util.List;
import java.util.function.Function;

/** Describes pools for the generic object commands. */
public final class PoolType extends ObjectType<ListPoolsResponse, Pool> {
    /** Creates the type. */
    public PoolType() {
        super("pool", "pool", "POOL", "web");
    }

    @Override
    protected ListPoolsResponse list(ControlServiceBlockingStub stub, String name, String selector, String pageToken) {
        return stub.listPools(ListPoolsRequest.newBuilder()
                .setName(name)
                .setLabelSelector(selector)
                .setPageToken(pageToken)
                .build());
    }

    @Override
    protected List<Pool> objects(ListPoolsResponse response) {
        return response.getPoolsList();
    }

    @Override
    protected Function<ControlServiceBlockingStub, ApplyResponse> write(ObjectUpdate<Pool> read) {
        // A pending guard override is state, not configuration.
        var update = new ObjectUpdate<>(
                read.before().toBuilder().clearOverride().build(),
                read.after().toBuilder().clearOverride().build(),
                read.revision());
        return stub -> update.send(
                stub,
                (mask, options) -> stub.updatePool(UpdatePoolRequest.newBuilder()
                        .setPool(update.after())
                        .setUpdateMask(mask)
                        .setOptions(options)
                        .build()));
    }

    @Override
    protected Pool withDefaults(Pool pool) {
        Pool.Builder shown = pool.toBuilder()
                .setTcpIdleTimeoutMillis(PoolTimeouts.tcpIdleMillis(pool))
                .setUdpIdleTimeoutMillis(PoolTimeouts.udpIdleMillis(pool))
                .setHostTimeoutMillis(PoolTimeouts.hostMillis(pool));
        if (pool.getSinglePrimary() && pool.getLeaseMillis() == 0) {
            shown.setLeaseMillis(PoolTimeouts.LEASE_DEFAULT_MILLIS);
        }
        if (pool.getForwarding() == Forwarding.FORWARDING_SOURCE_NAT && !pool.hasPathChecks()) {
            shown.setPathChecks(true);
        }
        if (pool.getForwarding() == Forwarding.FORWARDING_SOURCE_NAT) {
            shown.setConnectAttempts(ConnectAttempts.fromWire(pool.getConnectAttempts()));
        }
        if (ForwardingText.isNat(pool.getForwardingValue())) {
            shown.setForwarding(Forwarding.FORWARDING_NAT);
        }
        if (pool.getForwarding() == Forwarding.FORWARDING_SOURCE_NAT
                && pool.getBalance() == BalanceMethod.BALANCE_METHOD_UNSPECIFIED) {
            shown.setBalance(BalanceMethod.BALANCE_METHOD_HASH);
        }
        if (pool.getOnFailure() == OnFailure.ON_FAILURE_UNSPECIFIED) {
            shown.setOnFailure(OnFailure.ON_FAILURE_RESET);
        }
        if (pool.getForwarding() == Forwarding.FORWARDING_TUNNEL) {
            Tunnel tunnel = ForwardingText.tunnel(pool.getTunnel());
            shown.getTunnelBuilder()
                    .setType(TunnelType.valueOf("TUNNEL_TYPE_" + tunnel.type()))
                    .setKey(tunnel.key())
                    .setMtu(tunnel.mtu());
        }
        return shown.build();
    }

    @Override
    protected void showState(ListPoolsResponse response, Page page) {
        response.getHandoversList().forEach(handover -> HandoverView.show(handover, page));
        response.getDiscoveryProblemsList()
                .forEach(problem -> page.line(new Cell("DNS: " + problem.getMessage(), Cell.Tone.WARNING)));
    }

    @Override
    protected Table table(List<Pool> objects) {
        var table = new ObjectTable(
                "POOL",
                ">ID",
                "ALGORITHM",
                ">SLOTS",
                "MONITOR",
                "PROBE",
                ">INTERVAL",
                ">TIMEOUT",
                ">FAST",
                ">RISE",
                ">FALL",
                ">MIN-ELIGIBLE",
                "FOLLOWS",
                "FORWARDING",
                "ON-FAILURE");
        objects.forEach(pool -> {
            HealthMonitor monitor = pool.getMonitor();
            table.row(
                    pool.getId(),
                    pool.getLabelsMap(),
                    pool.getRevision(),
                    Cell.of(pool.getName()),
                    Cell.of(pool.getId()),
                    Cell.of(EnumNames.lower(HashAlgorithm.class, pool.getAlgorithmValue())),
                    Cell.of(pool.getSlots()),
                    Cell.of(EnumNames.lower(MonitorType.class, monitor.getTypeValue())),
                    Cell.of(MonitorText.of(monitor)),
                    Cell.of(DurationText.exact(monitor.getIntervalMillis())),
                    Cell.of(DurationText.exact(monitor.getTimeoutMillis())),
                    Cell.of(DurationText.exact(monitor.getFastIntervalMillis())),
                    Cell.of(monitor.getRise()),
                    Cell.of(monitor.getFall()),
                    Cell.of(Math.max(1, pool.getMinEligible())),
                    Cell.of(describeSource(pool)),
                    Cell.of(ForwardingText.name(pool.getForwardingValue())),
                    Cell.of(OnFailureText.name(pool.getOnFailureValue())));
        });
        // Show the mode in place of the algorithm once it tells pools apart.
        boolean natOnly = objects.stream().allMatch(pool -> ForwardingText.isNat(pool.getForwardingValue()));
        return table.table()
                .wideOnly(
                        "TIMEOUT",
                        "FAST",
                        "RISE",
                        "FALL",
                        "MIN-ELIGIBLE",
                        "ON-FAILURE",
                        natOnly ? "FORWARDING" : "ALGORITHM")
                .truncate("PROBE");
    }

    /** Returns the DNS name or the pool from which a pool takes its members. */
    private static String describeSource(Pool pool) {
        if (pool.hasDns()) {
            return pool.getDns().getName()
                    + (pool.getDns().getPort() == 0
                            ? " (SRV)"
                            : ":" + pool.getDns().getPort());
        }
        return pool.getFollow().isEmpty() ? "" : "%s on port %d".formatted(pool.getFollow(), pool.getPort());
    }
}
