package io.quorumlb.linux.nftables;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.nftables.LeaseRules.Bank;
import io.quorumlb.net.LeaseUpdate;
import io.quorumlb.net.LeaseUpdate.Clocks;
import io.quorumlb.net.LeaseUpdate.Grants;
import java.security.SecureRandom;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Writes a controller's {@linkplain LeaseUpdate lease} to the kernel. A transaction waits for those of other programs,
 * restarts their listings and is audited, so a renewal on the same terms only sends {@linkplain LeaseFrames frames}.
 * Transactions are for new terms, an altered table and a frame that failed. Thread-safe.
 */
public final class LeaseGate implements AutoCloseable {
    private final NftReader reader = new NftReader();
    private final LeaseFrames frames = new LeaseFrames();

    /**
     * The rules that may receive commands. Invariant: they have executed every command that was sent to them, so no frame
     * can overtake another.
     */
    private @Nullable LeaseRules rules;

    /** The latest renewal, if its clocks have started. */
    private @Nullable Renewal renewal;

    /** The bank on which the lease runs. A renewal leaves it alone, because the quorum may not confirm that renewal. */
    private Bank confirmed = Bank.FIRST;

    /** The ruleset's generation before the rules were last read back. */
    private int readGeneration;

    /** A renewal, which has started one bank of its own clocks or restarted one of an earlier renewal's. */
    private record Renewal(long nonce, Clocks clocks, Bank bank) {}

    /**
     * Applies an update, and returns when the kernel has done so.
     *
     * @throws LinuxException if the veth pair or a port is missing, the kernel lacks {@code nft_fwd_netdev}, or the grants
     *     do not belong to the latest clocks
     */
    public synchronized void write(LeaseUpdate update) throws LinuxException {
        try {
            switch (update) {
                case Clocks clocks -> start(clocks);
                case Grants grants -> grant(grants);
            }
        } catch (LinuxException failed) {
            rules = null;
            renewal = null;
            throw failed;
        }
    }

    private void start(Clocks clocks) throws LinuxException {
        if (rules != null
                && rules.clocks().lengths().equals(clocks.lengths())
                && isIntact(rules)
                && restart(rules, confirmed.other())) {
            renewal = new Renewal(clocks.nonce(), rules.clocks(), confirmed.other());
        } else {
            rules = null;
            LeaseTable.addClocks(reader, clocks);
            renewal = new Renewal(clocks.nonce(), clocks, Bank.FIRST);
        }
    }

    private boolean restart(LeaseRules installed, Bank bank) throws LinuxException {
        for (Duration length : installed.clocks().lengths()) {
            if (!frames.execute(installed.restartCommand(bank, length))) {
                return false;
            }
        }
        return true;
    }

    private void grant(Grants grants) throws LinuxException {
        if (renewal == null || renewal.nonce != grants.nonce()) {
            throw new LinuxException("granting a lease without its clocks", Errno.EINVAL);
        }
        var tags = LeaseRules.tagsByExit(grants.grants());
        if (rules == null || !rules.tags().equals(tags) || !frames.execute(rules.confirmCommand(renewal.bank))) {
            rules = new LeaseRules(renewal.clocks, new SecureRandom().nextLong(), tags);
            LeaseTable.install(rules, renewal.bank);
        }
        confirmed = renewal.bank;
    }

    private boolean isIntact(LeaseRules expected) throws LinuxException {
        int previous = readGeneration;
        readGeneration = reader.generation();
        return readGeneration == previous || LeaseTable.has(reader, expected);
    }

    /** Closes the sockets. The lease runs until its deadline. */
    @Override
    public synchronized void close() {
        try (reader;
                frames) {
            rules = null;
        } catch (LinuxException _) {
            // A failed close cannot be handled.
        }
    }
}
