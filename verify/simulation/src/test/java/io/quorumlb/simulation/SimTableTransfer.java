package io.quorumlb.simulation;

import io.quorumlb.node.core.install.state.TableState;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.TableMerge;
import io.quorumlb.ovs.sourcenat.NatReplicator;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import java.util.ArrayList;
import java.util.List;

/** One transfer of a peer's connection table and source NAT connections. Time passes between reading each part and writing it. */
final class SimTableTransfer {
    private final World world;
    private final SimNode node;
    private final SimNode peer;
    private final SeededRandom dice;
    private final NodeEffect.PullTable pull;
    private final int life;
    private final int peerLife;
    private final TableState peerTable;
    private final List<Integer> pools;
    private final TableMerge merge;
    private long entries;

    @FunctionalInterface
    private interface Work {
        void run() throws DatapathException;
    }

    SimTableTransfer(World world, SimNode node, SeededRandom dice, NodeEffect.PullTable pull) {
        this.world = world;
        this.node = node;
        this.peer = world.node(pull.peer());
        this.dice = dice;
        this.pull = pull;
        this.life = node.life();
        this.peerLife = peer.life();
        this.peerTable = peer.state().datapath().table();
        this.pools = peer.state().cluster().model().affinityPools();
        this.merge = new TableMerge(node.ovs.connections(), pull.replication().tag());
    }

    void start() {
        later(() -> {
            if (pull.overrides()) {
                merge.distrustExistingEntries();
            }
            transfer(0);
        });
    }

    private void transfer(int part) throws DatapathException {
        if (part == TableMerge.parts(peer.ovs.connections(), pools)) {
            if (sourceNat(node).isActive() && sourceNat(peer).isActive()) {
                transfer(sourceNat(peer).replicator.transfer());
            } else {
                finish();
            }
            return;
        }
        List<ConnectionEntry> read = new ArrayList<>();
        TableMerge.stream(peer.ovs.connections(), pools, part, read::addAll);
        entries += read.size();
        later(() -> {
            merge.write(read);
            transfer(part + 1);
        });
    }

    private void transfer(NatReplicator.Transfer listing) throws DatapathException {
        if (listing.isDone()) {
            listing.close();
            finish();
            return;
        }
        List<NatCopy> copies = listing.next();
        entries += copies.size();
        later(() -> {
            var _ = sourceNat(node).replicator.receive(new NatPeers.Request(copies, List.of()));
            transfer(listing);
        });
    }

    private static SimSourceNat sourceNat(SimNode node) {
        return node.sourceNat().orElseThrow();
    }

    private void finish() {
        boolean complete = peer.state().datapath().table().isCompleteSince(peerTable);
        node.deliver(life, new NodeEvent.TableTransferred(pull.number(), entries, complete));
    }

    private void later(Work work) {
        world.scheduler.after(dice.millis(1, world.settings.has(Trait.SLOW_TRANSFERS) ? 100 : 20), () -> {
            if (node.life() != life || !node.running()) {
                return;
            }
            if (!isPossible()) {
                node.deliver(life, new NodeEvent.TableTransferFailed(pull.number(), "the transfer was interrupted"));
                return;
            }
            try {
                work.run();
            } catch (DatapathException e) {
                node.deliver(life, new NodeEvent.TableTransferFailed(pull.number(), e.getMessage()));
            }
        });
    }

    private boolean isPossible() {
        return node.acting()
                && peer.acting()
                && peer.life() == peerLife
                && node.ovs.forwards()
                && peer.ovs.forwards()
                && !world.gossip.cut(node.id, peer.id)
                && !world.gossip.cut(peer.id, node.id);
    }
}
