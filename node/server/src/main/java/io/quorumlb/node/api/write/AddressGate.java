package io.quorumlb.node.api.write;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.write.AddressProber.Hosts;
import io.quorumlb.node.core.query.AddressInUse;
import io.quorumlb.node.core.query.LinkCheck;
import io.quorumlb.node.core.query.NewAddresses;
import io.quorumlb.node.core.query.NewAddresses.Claim;
import io.quorumlb.node.core.query.VipCheck;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.WriteOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Rejects a write that would make the cluster claim an address for which another host answers. Thread-safe. */
public final class AddressGate {
    /**
     * A silent address is not probed again for this long. A client that expects a revision would otherwise lose against
     * every write that commits during the probe, on every retry.
     */
    private static final Duration SILENCE_VALID = Duration.ofSeconds(2);

    private static final String TAKE_OVER = "options.take_over_addresses";
    private static final int NAMED_MAX = 10;

    private final StateWatch watch;
    private final AddressProber prober;
    private final LongSupplier nanoTime;
    private final Map<Target, Long> silentAt = new ConcurrentHashMap<>();

    /** The result of a check that has found no conflict. */
    enum Result {
        /** No probe was needed or possible. */
        IMMEDIATE,
        /** The probe took time, in which the state may have changed. */
        PROBED,
        /** This node's state rejects the command, so its addresses are unknown. A newer state may accept it. */
        UNKNOWN
    }

    private record Target(String segment, IpAddress address) {
        static Target of(Claim claim) {
            return new Target(claim.segment(), claim.address());
        }
    }

    public AddressGate(StateWatch watch, AddressProber prober, LongSupplier nanoTime) {
        this.watch = watch;
        this.prober = prober;
        this.nanoTime = nanoTime;
    }

    /** Starts the check of one request. */
    Check check(WriteOptions options, Origin origin) {
        return new Check(options, origin);
    }

    /** The check of one request, which probes each address once, however often the request is planned. */
    final class Check {
        private final WriteOptions options;
        private final Origin origin;
        private final Set<Target> cleared = new HashSet<>();

        private Check(WriteOptions options, Origin origin) {
            this.options = options;
            this.origin = origin;
        }

        /**
         * Probes a command's new addresses.
         *
         * @throws io.grpc.StatusRuntimeException INVALID_ARGUMENT if one is in use, PERMISSION_DENIED if a tenant may not have it
         */
        Result require(Command command) {
            Set<IpAddress> takenOver = takenOver();
            if (isTenant()) {
                VipCheck.forbiddenForTenant(watch.current(), command).ifPresent(reason -> {
                    throw ApiErrors.rejected(new Outcome.Rejected(Outcome.Cause.FORBIDDEN, "vip", reason));
                });
            }
            long now = nanoTime.getAsLong();
            silentAt.values().removeIf(at -> now - at > SILENCE_VALID.toNanos());
            // This node may not be at the expected revision yet, so the simulation leaves the preconditions out.
            var write = new Command.Requested(
                    origin.withExpectedRevision(OptionalLong.empty()).withExpectedObjectRevision(OptionalLong.empty()),
                    command);
            Optional<List<Claim>> claims = NewAddresses.of(watch.current(), write);
            if (claims.isEmpty()) {
                return Result.UNKNOWN;
            }
            SortedMap<String, List<Claim>> bySegment = new TreeMap<>();
            for (Claim claim : claims.get()) {
                Target target = Target.of(claim);
                if (silentAt.containsKey(target)) {
                    cleared.add(target);
                } else if (!cleared.contains(target) && !takenOver.contains(claim.address())) {
                    bySegment
                            .computeIfAbsent(claim.segment(), _ -> new ArrayList<>())
                            .add(claim);
                }
            }
            boolean probed = false;
            for (Map.Entry<List<Claim>, Hosts> result : probe(bySegment)) {
                requireUnused(command, result.getKey(), result.getValue());
                probed |= result.getValue().probed();
            }
            return probed ? Result.PROBED : Result.IMMEDIATE;
        }

        /** Forgets the results, so that the addresses are probed again if they are deleted and claimed once more. */
        void onCommitted() {
            cleared.forEach(silentAt::remove);
        }

        private void requireUnused(Command command, List<Claim> claims, Hosts hosts) {
            List<Claim> used = claims.stream()
                    .filter(claim -> hosts.macs().containsKey(claim.address()))
                    .toList();
            if (!used.isEmpty()) {
                Claim first = used.getFirst();
                throw LinkChecks.rejection(
                        command,
                        new LinkCheck.Conflict(first.kind(), first.name(), first.field(), describe(used, hosts)));
            }
            for (Claim claim : claims) {
                if (hosts.probed()) {
                    cleared.add(Target.of(claim));
                    silentAt.put(Target.of(claim), nanoTime.getAsLong());
                }
            }
        }

        private String describe(List<Claim> used, Hosts hosts) {
            Claim first = used.getFirst();
            MacAddress mac = Objects.requireNonNull(hosts.macs().get(first.address()));
            List<String> parts = new ArrayList<>();
            parts.add("%s%s is in use by a host (%s) on %s, which would become unreachable; choose an unused address"
                    .formatted(first.kind() == ObjectKind.SEGMENT ? "" : "VIP ", first.address(), mac, hosts.place()));
            if (!isTenant()) {
                AddressInUse.advice(watch.current(), mac, new MonotonicTime(nanoTime.getAsLong()))
                        .ifPresent(parts::add);
                parts.add("To replace that host, remove the address there first, or add --take-over %s (API: %s)"
                        .formatted(first.address(), TAKE_OVER));
            }
            if (used.size() > 1) {
                parts.add("Also in use: %s%s"
                        .formatted(
                                used.stream()
                                        .skip(1)
                                        .limit(NAMED_MAX)
                                        .map(claim -> "%s (%s)"
                                                .formatted(
                                                        claim.address(),
                                                        hosts.macs().get(claim.address())))
                                        .collect(Collectors.joining(", ")),
                                used.size() > NAMED_MAX + 1
                                        ? " and %d more".formatted(used.size() - NAMED_MAX - 1)
                                        : ""));
            }
            return String.join(". ", parts);
        }

        private Set<IpAddress> takenOver() {
            if (options.getTakeOverAddressesCount() > 0 && isTenant()) {
                throw ApiErrors.invalid(
                        TAKE_OVER, "a tenant cannot take over the address of another host: ask an administrator");
            }
            try {
                return options.getTakeOverAddressesList().stream()
                        .map(IpAddress::parse)
                        .collect(Collectors.toSet());
            } catch (IllegalArgumentException e) {
                throw ApiErrors.invalid(TAKE_OVER, TAKE_OVER + ": " + e.getMessage());
            }
        }

        private boolean isTenant() {
            return origin.author()
                    .filter(author -> author.caller().isConfined())
                    .isPresent();
        }
    }

    /** Probes the links at the same time, the first one on the calling thread. */
    private List<Map.Entry<List<Claim>, Hosts>> probe(SortedMap<String, List<Claim>> bySegment) {
        List<CompletableFuture<Map.Entry<List<Claim>, Hosts>>> results = new ArrayList<>();
        bySegment
                .reversed()
                .forEach((segment, claims) -> results.addFirst(CompletableFuture.supplyAsync(
                        () -> Map.entry(
                                claims,
                                prober.find(
                                        segment,
                                        claims.stream().map(Claim::address).toList())),
                        segment.equals(bySegment.firstKey()) ? Runnable::run : Thread::startVirtualThread)));
        return results.stream().map(CompletableFuture::join).toList();
    }
}
