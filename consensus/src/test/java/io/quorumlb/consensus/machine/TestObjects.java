package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.machine.command.Command.CommitGeneration;
import io.quorumlb.consensus.model.Affinity;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.monitor.ExpectedHttpResponse;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.monitor.HttpHeaders;
import io.quorumlb.consensus.monitor.HttpMethod;
import io.quorumlb.consensus.monitor.HttpProbeRequest;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.plan.PoolView;
import io.quorumlb.consensus.plan.Verdict;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.consensus.pool.Remembered;
import io.quorumlb.consensus.pool.ReportedWeights;
import io.quorumlb.consensus.pool.Retention;
import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Factories for objects and commands, with defaults for everything that a test does not care about. */
public final class TestObjects {
    private TestObjects() {}

    /** Returns a GET in plain text that any 2xx or 3xx status answers. */
    public static MonitorCheck.Http http(String path) {
        return new MonitorCheck.Http(
                new HttpProbeRequest(HttpMethod.GET, path, HttpHeaders.NONE),
                ExpectedHttpResponse.SUCCESS,
                Optional.empty());
    }

    /** Returns a monitor of the members' own ports with the default fast interval. */
    public static HealthMonitor monitor(MonitorCheck check, Duration interval, Duration timeout, int rise, int fall) {
        return new HealthMonitor(
                check, OptionalInt.empty(), interval, timeout, rise, fall, HealthMonitor.fastIntervalDefault(interval));
    }

    /** Returns a pool with the default guards and members of its own. */
    public static Pool pool(int id, String name, HashAlgoVersion algorithm, int slots, HealthMonitor monitor) {
        return Pool.withDefaults(id, name, algorithm, slots, monitor);
    }

    /** Returns a listener of one port whose members serve on their own ports. */
    public static Listener listener(int id, String name, IpAddress vip, Protocol protocol, int port, int pool) {
        return listener(id, name, vip, Traffic.port(protocol, port), pool);
    }

    /** Returns a listener that takes each connection for itself, and whose packets are dropped while the pool is empty. */
    public static Listener listener(int id, String name, IpAddress vip, Traffic traffic, int pool) {
        return new Listener(
                id,
                name,
                vip,
                traffic,
                pool,
                HashFields.FIVE_TUPLE,
                Affinity.SLOT,
                new EmptyPolicy.Drop(),
                Optional.empty(),
                0,
                0,
                Optional.empty(),
                Optional.empty(),
                false,
                List.of(),
                ObjectMeta.NONE);
    }

    /** Returns a command over the members as configured that says no cause. */
    public static CommitGeneration generation(
            int pool, long number, long revision, SortedMap<Integer, Integer> weights, Digest expected, String reason) {
        return new CommitGeneration(
                pool,
                number,
                revision,
                weights,
                expected,
                reason,
                GenerationCause.UNKNOWN,
                CommitGeneration.Basis.CONFIGURED,
                List.of(),
                false,
                0,
                Remembered.NOTHING,
                0,
                Retention.NONE,
                ReportedWeights.NONE,
                LoadWeights.NONE);
    }

    /** Returns the view of somebody who remembers nothing: only the verdicts count, and nobody disputes them. */
    public static PoolView view(SortedMap<Integer, Verdict> verdicts) {
        var none = new TreeSet<Integer>();
        return new PoolView(
                verdicts,
                none,
                none,
                none,
                none,
                none,
                new TreeMap<>(),
                none,
                none,
                none,
                PoolView.Phase.FREE,
                ReportedWeights.NONE,
                none,
                none,
                none);
    }
}
