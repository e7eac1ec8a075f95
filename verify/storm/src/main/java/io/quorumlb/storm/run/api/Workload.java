package io.quorumlb.storm.run.api;

import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.SlotFunction;
import io.quorumlb.storm.run.plan.Dice;
import io.quorumlb.storm.run.plan.Layout;
import io.quorumlb.storm.run.plan.Plan;
import io.quorumlb.storm.run.record.Recorder;
import io.quorumlb.storm.run.record.Signal;
import io.quorumlb.storm.run.record.Workers;
import java.time.Duration;
import java.util.List;

/** The concurrent clients that write and read the configuration. They start in the calm state. */
public final class Workload {
    private static final int SCRATCH_CLIENTS = 3;

    /** The scratch clients all write at multiples of this time, so that even a low rate gives concurrent writes. */
    private static final long TICK_MICROS = 4_000_000;

    private final Cluster cluster;
    private final Recorder recorder;
    private final Plan plan;
    private volatile boolean calm = true;

    public Workload(Cluster cluster, Recorder recorder, Plan plan) {
        this.cluster = cluster;
        this.recorder = recorder;
        this.plan = plan;
    }

    /** Returns the objects that the clients expect at the start. */
    public static Site manifest(Plan plan) {
        Site.Builder site = ScratchWrites.permanent(plan.layout()).toBuilder();
        plan.services().forEach(service -> site.mergeFrom(service.manifest()));
        return site.build();
    }

    /** Lets the clients send all kinds of writes. */
    public void beginBurst() {
        calm = false;
    }

    /** Limits the clients to writes that change no slot table, once they have restored their current change. */
    public void beginCalm() {
        calm = true;
    }

    /** Returns true between the bursts, and while the host has no CPU time left for changes. */
    public boolean isCalm() {
        return calm || recorder.isOverloaded();
    }

    /** Starts all clients, for a cluster with the given slot function. */
    public void start(Workers workers, SlotFunction slotFunction) {
        for (int i = 1; i <= SCRATCH_CLIENTS; i++) {
            String name = "writer" + i;
            workers.start(name, stop -> write(name, stop));
        }
        // One reader per node keeps asking a deposed leader while the writers wait for timeouts.
        Layout.NODES.forEach(node -> workers.start("reader-" + node, stop -> read(node, stop)));
        operate(
                workers,
                "operator1",
                ServiceChanges.ofMembers(plan, dice("changes1"), List.of("be1", "be3", "n1")),
                18_000);
        operate(
                workers,
                "operator2",
                ServiceChanges.ofMembers(plan, dice("changes2"), List.of("be2", "be4", "n2")),
                18_000);
        operate(workers, "operator3", ServiceChanges.ofPools(plan, dice("changes3"), slotFunction), 40_000);
    }

    private void write(String name, Signal stop) {
        Dice dice = dice(name);
        ApiClient api = api(name);
        var client = new ScratchClient(api, new ScratchWrites(plan.layout(), dice(name + " writes"), api), dice);
        while (!stop.await(Duration.ofNanos(1_000 * (TICK_MICROS - recorder.now() % TICK_MICROS))
                .plus(dice.millis(0, 20)))) {
            // Most other writes change flows on every switch, which is costly on a small host.
            if (isCalm() || dice.percent(50)) {
                client.writeLabels(stop);
            } else {
                client.writeAnything(stop);
            }
        }
    }

    private void read(String node, Signal stop) {
        Dice dice = dice("reader-" + node);
        ApiClient api = api("reader-" + node);
        while (!stop.await(dice.millis(500, 2_500))) {
            var _ = api.call(node, Reads.draw(dice), Duration.ofSeconds(3));
        }
    }

    private void operate(Workers workers, String name, ServiceChanges changes, int pauseMillisMax) {
        Dice dice = dice(name);
        ApiClient api = api(name);
        workers.start(name, stop -> {
            while (!stop.await(dice.millis(500, pauseMillisMax))) {
                if (!isCalm()) {
                    ServiceChanges.Change change = changes.next();
                    var _ = api.resolve(change.write());
                    var _ = stop.await(dice.millis(200, 5_000));
                    // Also after a rejection, because an earlier attempt may have been delayed.
                    var _ = api.resolve(change.restore());
                }
            }
        });
    }

    private Dice dice(String purpose) {
        return new Dice(plan.seed(), purpose);
    }

    private ApiClient api(String name) {
        return new ApiClient(cluster, recorder, plan.seed(), name);
    }
}
