package io.quorumlb.consensus.wire;

import com.google.protobuf.FieldMask;
import io.quorumlb.consensus.field.Patch;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.model.PoolTimeout;
import io.quorumlb.consensus.model.PoolUpgrade;
import io.quorumlb.consensus.model.ServiceParts;
import io.quorumlb.consensus.wire.FieldBindings.Binding;
import io.quorumlb.net.ConnectAttempts;
import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.net.Tunnel;
import io.quorumlb.proto.v1.PoolOrBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Converts pools and pool updates. Errors are reported as in {@link ModelCodec}. */
public final class PoolCodec {
    /**
     * A default value is left unset, so that the entry needs no higher feature level than it did before the field
     * existed.
     */
    static final FieldBindings<Pool, PoolOrBuilder, io.quorumlb.proto.v1.Pool.Builder> FIELDS = new FieldBindings<>(
            PoolFields.ALL,
            List.of(
                    new Binding<>(
                            PoolFields.MONITOR,
                            message -> MonitorCodec.fromWire(message.getMonitor()),
                            (message, monitor) -> message.setMonitor(MonitorCodec.toWire(monitor))),
                    new Binding<>(
                            PoolFields.GUARDS,
                            message -> GuardCodec.fromWire(message.getGuards(), PoolGuards.DEFAULT),
                            (message, guards) -> message.setGuards(GuardCodec.toWire(guards))),
                    new Binding<>(
                            PoolFields.MIN_ELIGIBLE,
                            message -> Math.max(1, WireField.number("pool.min_eligible", message.getMinEligible())),
                            (message, count) -> message.setMinEligible(count == 1 ? 0 : count)),
                    new Binding<>(
                            PoolFields.EXPECTED_HEALTHY,
                            message -> WireField.number("pool.expected_healthy", message.getExpectedHealthy()),
                            (message, count) -> message.setExpectedHealthy(count)),
                    new Binding<>(
                            PoolFields.FOLLOW,
                            message -> follow(message.getFollow(), message.getPort()),
                            (message, follow) -> follow.ifPresent(
                                    source -> message.setFollow(source.name()).setPort(source.port()))),
                    new Binding<>(
                            PoolFields.DNS,
                            message -> DiscoveryCodec.fromWire(message.getDns()),
                            (message, dns) -> dns.map(DiscoveryCodec::toWire).ifPresent(message::setDns)),
                    new Binding<>(
                            PoolFields.FORWARDING,
                            message -> WireEnums.FORWARDING.fromWire("pool.forwarding", message.getForwarding()),
                            (message, mode) -> message.setForwarding(WireEnums.FORWARDING.toWire(mode))),
                    new Binding<>(
                            PoolFields.TUNNEL,
                            message -> TunnelCodec.fromWire(message.getTunnel()),
                            (message, tunnel) -> {
                                if (!tunnel.equals(Tunnel.DEFAULT)) {
                                    message.setTunnel(TunnelCodec.toWire(tunnel));
                                }
                            }),
                    new Binding<>(
                            PoolFields.BALANCE,
                            message -> WireEnums.BALANCE.fromWire("pool.balance", message.getBalance()),
                            (message, method) -> message.setBalance(WireEnums.BALANCE.toWire(method))),
                    new Binding<>(
                            PoolFields.MEMBER_MAX_CONNECTIONS,
                            message ->
                                    WireField.number("pool.member_max_connections", message.getMemberMaxConnections()),
                            io.quorumlb.proto.v1.Pool.Builder::setMemberMaxConnections),
                    new Binding<>(
                            PoolFields.ON_FAILURE,
                            message -> WireEnums.ON_FAILURE.fromWire("pool.on_failure", message.getOnFailure()),
                            (message, action) -> message.setOnFailure(WireEnums.ON_FAILURE.toWire(action))),
                    new Binding<>(
                            PoolFields.TCP_IDLE_TIMEOUT,
                            message -> timeout(PoolTimeout.TCP_IDLE, message.getTcpIdleTimeoutMillis())
                                    .orElse(PoolTimeout.TCP_IDLE_DEFAULT),
                            (message, time) ->
                                    message.setTcpIdleTimeoutMillis(millis(time, PoolTimeout.TCP_IDLE_DEFAULT))),
                    new Binding<>(
                            PoolFields.UDP_IDLE_TIMEOUT,
                            message -> timeout(PoolTimeout.UDP_IDLE, message.getUdpIdleTimeoutMillis())
                                    .orElse(PoolTimeout.UDP_IDLE_DEFAULT),
                            (message, time) ->
                                    message.setUdpIdleTimeoutMillis(millis(time, PoolTimeout.UDP_IDLE_DEFAULT))),
                    new Binding<>(
                            PoolFields.AFFINITY_TIMEOUT,
                            message -> timeout(PoolTimeout.AFFINITY, message.getAffinityTimeoutMillis()),
                            (message, time) ->
                                    time.ifPresent(set -> message.setAffinityTimeoutMillis((int) set.toMillis()))),
                    new Binding<>(
                            PoolFields.SINGLE_PRIMARY,
                            PoolOrBuilder::getSinglePrimary,
                            io.quorumlb.proto.v1.Pool.Builder::setSinglePrimary),
                    new Binding<>(
                            PoolFields.HEALTHY_STANDBYS,
                            PoolOrBuilder::getHealthyStandbys,
                            io.quorumlb.proto.v1.Pool.Builder::setHealthyStandbys),
                    new Binding<>(
                            PoolFields.LEASE,
                            message -> timeout(PoolTimeout.LEASE, message.getLeaseMillis())
                                    .orElse(PoolTimeout.LEASE_DEFAULT),
                            (message, time) -> message.setLeaseMillis(millis(time, PoolTimeout.LEASE_DEFAULT))),
                    new Binding<>(
                            PoolFields.LOG_CONNECTIONS,
                            PoolOrBuilder::getLogConnections,
                            io.quorumlb.proto.v1.Pool.Builder::setLogConnections),
                    new Binding<>(
                            PoolFields.HOST_TIMEOUT,
                            message -> timeout(PoolTimeout.HOST, message.getHostTimeoutMillis()),
                            (message, time) ->
                                    time.ifPresent(set -> message.setHostTimeoutMillis((int) set.toMillis()))),
                    new Binding<>(
                            PoolFields.PATH_CHECKS,
                            message -> !message.hasPathChecks() || message.getPathChecks(),
                            (message, enabled) -> {
                                if (!enabled) {
                                    message.setPathChecks(false);
                                }
                            }),
                    new Binding<>(
                            PoolFields.CONNECT_ATTEMPTS,
                            message -> ConnectAttempts.require(ConnectAttempts.fromWire(message.getConnectAttempts())),
                            (message, attempts) -> message.setConnectAttempts(ConnectAttempts.toWire(attempts))),
                    new Binding<>(
                            PoolFields.SERVICE,
                            PoolCodec::service,
                            (message, service) -> service.ifPresent(parts -> message.getServiceBuilder()
                                    .addAllListeners(parts.listeners())
                                    .addAllPrefixLists(parts.prefixLists())
                                    .setCheckPorts(parts.checkPorts()))),
                    new Binding<>(
                            PoolFields.LABELS,
                            message -> ModelCodec.labels("pool.labels", message.getLabelsMap()),
                            (message, labels) -> message.putAllLabels(labels.values()))));

    private PoolCodec() {}

    static io.quorumlb.proto.v1.Pool toWire(Pool pool) {
        var message = io.quorumlb.proto.v1.Pool.newBuilder()
                .setId(pool.id())
                .setName(pool.name())
                .setAlgorithm(WireEnums.HASH_ALGORITHM.toWire(pool.algorithm()))
                .setSlots(pool.slots())
                .setMonitorUntried(pool.monitorUntried())
                .setPortPool(pool.portPool())
                .addAllFurtherPorts(pool.furtherPorts())
                .setRevision(pool.meta().revision());
        FIELDS.encode(pool, message);
        pool.override().ifPresent(override -> message.setOverride(GuardCodec.toWire(override)));
        pool.upgrade()
                .ifPresent(upgrade -> message.getUpgradeBuilder()
                        .setAlgorithm(WireEnums.HASH_ALGORITHM.toWire(upgrade.algorithm()))
                        .setSlots(upgrade.slots())
                        .setRevision(upgrade.revision())
                        .setUntilMillis(upgrade.untilMillis()));
        return message.build();
    }

    static Pool fromWire(PoolOrBuilder message) {
        if (!message.hasMonitor()) {
            throw WireField.missing("pool.monitor");
        }
        Pool pool = Pool.withDefaults(
                        WireField.number("pool.id", message.getId()),
                        message.getName(),
                        WireEnums.HASH_ALGORITHM.fromWire("pool.algorithm", message.getAlgorithm()),
                        WireField.number("pool.slots", message.getSlots()),
                        MonitorCodec.fromWire(message.getMonitor()))
                .with()
                .monitorUntried(message.getMonitorUntried())
                .portPool(message.getPortPool())
                .furtherPorts(message.getFurtherPortsList())
                .override(
                        message.hasOverride()
                                ? Optional.of(GuardCodec.fromWire(message.getOverride()))
                                : Optional.empty())
                .upgrade(message.hasUpgrade() ? Optional.of(upgrade(message.getUpgrade())) : Optional.empty())
                .meta(ObjectMeta.NONE.withRevision(WireField.number("pool.revision", message.getRevision())))
                .build();
        return FIELDS.decode(pool, message);
    }

    /**
     * Returns the patch that sets the masked fields to their values in the message. The mask must name whole fields.
     */
    public static Patch<Pool> patch(PoolOrBuilder message, FieldMask mask) {
        return FIELDS.decodePatch(message, mask);
    }

    private static Optional<ServiceParts> service(PoolOrBuilder message) {
        return Optional.of(message.getService())
                .filter(_ -> message.hasService())
                .map(parts -> new ServiceParts(
                        new TreeSet<>(parts.getListenersList()),
                        new TreeSet<>(parts.getPrefixListsList()),
                        parts.getCheckPorts()));
    }

    /** Returns the validated timeout, or empty if the field is unset. */
    private static Optional<Duration> timeout(PoolTimeout timeout, int millis) {
        return millis == 0
                ? Optional.empty()
                : Optional.of(timeout.require(Duration.ofMillis(Integer.toUnsignedLong(millis))));
    }

    private static int millis(Duration timeout, Duration defaultValue) {
        return timeout.equals(defaultValue) ? 0 : (int) timeout.toMillis();
    }

    private static PoolUpgrade upgrade(io.quorumlb.proto.v1.PoolUpgrade message) {
        return new PoolUpgrade(
                WireEnums.HASH_ALGORITHM.fromWire("pool.upgrade.algorithm", message.getAlgorithm()),
                WireField.number("pool.upgrade.slots", message.getSlots()),
                WireField.number("pool.upgrade.revision", message.getRevision()),
                WireField.number("pool.upgrade.until_millis", message.getUntilMillis()));
    }

    /** Returns the followed pool, or empty if the pool is not linked. */
    static Optional<FollowedPool> follow(String name, int port) {
        if (!name.isEmpty()) {
            return Optional.of(new FollowedPool(name, WireField.number("pool.port", port)));
        }
        if (port != 0) {
            throw new InvalidFieldException(
                    "pool.port",
                    "pool.port %s is set without follow: only a linked pool has one port for all members"
                            .formatted(Integer.toUnsignedString(port)));
        }
        return Optional.empty();
    }
}
