package io.quorumlb.simulated.log;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;

/**
 * The settings of the simulated Raft log.
 *
 * @param electionMin the minimum election timeout
 * @param electionMax the maximum election timeout; also the time without a quorum after which a leader steps down
 * @param heartbeat the heartbeat interval of an idle leader
 * @param proposeTimeout the time after which a pending proposal has an unknown outcome
 * @param readTimeout the time after which a pending read barrier fails
 * @param transferTimeout the time after which a leadership transfer is abandoned
 * @param applyMax the maximum delay between commit and apply; each node draws a random delay each time
 * @param snapshotEntries the number of applied entries between snapshots, at least 1
 * @param keptEntries the number of entries retained before a snapshot
 * @param applier applies commands; the same on all nodes
 * @param wallMillis supplies the timestamp of generations, in Unix milliseconds; 0 for none
 * @param quorum maps the number of voters to the quorum size; anything but a majority injects a fault
 * @param syncMax the maximum time until a write is durable; each sync draws a random time
 * @param waitsForSync false injects a fault: replicas acknowledge writes that are not durable yet
 */
@RecordBuilder
public record LogSettings(
        Duration electionMin,
        Duration electionMax,
        Duration heartbeat,
        Duration proposeTimeout,
        Duration readTimeout,
        Duration transferTimeout,
        Duration applyMax,
        long snapshotEntries,
        long keptEntries,
        Applier applier,
        LongSupplier wallMillis,
        IntUnaryOperator quorum,
        Duration syncMax,
        boolean waitsForSync)
        implements LogSettingsBuilder.With {
    /** Returns the production settings, but with election timeouts of 300 to 600 ms. */
    public static LogSettings defaults() {
        return new LogSettings(
                Duration.ofMillis(300),
                Duration.ofMillis(600),
                Duration.ofMillis(150),
                Duration.ofSeconds(3),
                Duration.ofSeconds(2),
                Duration.ofSeconds(1),
                Duration.ofMillis(3),
                3_000,
                1_000,
                StateMachine::apply,
                () -> 0,
                voters -> voters / 2 + 1,
                Duration.ZERO,
                true);
    }

    /** Returns a command as the log stores it, with the time of its proposal. */
    Command withTimestamp(Command command) {
        return command.proposedAt(wallMillis.getAsLong());
    }
}
