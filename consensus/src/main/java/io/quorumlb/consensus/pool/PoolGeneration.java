package io.quorumlb.consensus.pool;

import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A numbered, committed definition of one pool's table.
 *
 * @param number starts at 1 and has no gaps
 * @param revision the configuration revision that the generation was planned from
 * @param algorithm the algorithm that builds the table
 * @param slots the slot count M
 * @param members all configured members, in ID order
 * @param expected the digest of the table that every node must build
 * @param reason a readable explanation of the change
 * @param cause the machine-readable cause
 * @param evidence the voters' observations of the members whose health changed, ordered by member and observer
 * @param settings the members' configuration at that time
 * @param handoverFrom connections established up to this generation number stay on their members; 0 if connections
 *     follow their slots, or if the replicated connection table does the handover ({@link PoolHandover})
 * @param remembered the connections of the handover that the switches already track
 * @param committedMillis the time of the leader's proposal, in milliseconds since 1970; 0 if unspecified
 * @param retention the members whose connections are kept or released by exception
 * @param reportedWeights the weights that the members report, which the effective weights already reflect
 * @param load the adjustment of the effective weights to the open connections, which only the table reflects
 * @param primacy present if the pool has a single primary in this generation
 */
@RecordBuilder
public record PoolGeneration(
        int poolId,
        long number,
        long revision,
        HashAlgoVersion algorithm,
        int slots,
        List<TableMember> members,
        Digest expected,
        String reason,
        GenerationCause cause,
        List<Evidence> evidence,
        PoolSettings settings,
        long handoverFrom,
        Remembered remembered,
        long committedMillis,
        Retention retention,
        ReportedWeights reportedWeights,
        LoadWeights load,
        Optional<Primacy> primacy)
        implements PoolGenerationBuilder.With {
    /** Sorts the members. */
    public PoolGeneration {
        evidence = List.copyOf(evidence);
        members = members.stream()
                .sorted(Comparator.comparingInt(TableMember::id))
                .toList();
    }

    /** Returns true if this generation only advances the previous generation's connection handover. */
    public boolean continuesHandover(PoolGeneration before) {
        boolean releases = !before.retention.released().containsAll(retention.released())
                || !before.retention.failed().containsAll(retention.failed());
        boolean nextPhase = before.handoverFrom > 0 && (remembered != Remembered.NOTHING || handoverFrom == 0);
        return (releases || nextPhase) && before.cause == cause && before.members.equals(members);
    }

    /** Returns the ID of the member that receives all traffic of a single-primary pool; empty during a fence. */
    public Optional<Integer> primary() {
        return primacy.flatMap(_ -> eligible().stream().findFirst()).map(TableMember::id);
    }

    /** Returns true if the member receives traffic. */
    public boolean serves(int id) {
        return member(id).filter(found -> found.effectiveWeight() > 0).isPresent();
    }

    /** Returns true if a member keeps its connections. For deleted members, see {@link PoolHandover#deleted}. */
    public boolean keepsConnections(int id) {
        return isDraining(id) || serves(id);
    }

    /** Returns true if a member that is not deleted keeps its connections while it is outside the table. */
    public boolean isDraining(int id) {
        return (settings.isDrained(id)
                        || (reportedWeights.drains(id) && !settings.isDeleted(id))
                        || retention.kept().contains(id))
                && !retention.released().contains(id);
    }

    /** Returns the inputs that determine the table. */
    public PoolDefinition definition() {
        return definition(algorithm, slots);
    }

    /** Returns the table inputs for the same members with another algorithm and slot count. */
    public PoolDefinition definition(HashAlgoVersion otherAlgorithm, int otherSlots) {
        return load.adjust(new PoolDefinition(otherAlgorithm, poolId, otherSlots, members));
    }

    /** Returns this generation without its adjustment to the load. Guards measure a change against that table. */
    public PoolGeneration unadjusted() {
        return load.equals(LoadWeights.NONE) ? this : withLoad(LoadWeights.NONE);
    }

    /** Returns true if this generation differs from its predecessor only by its adjustment to the load. */
    public boolean onlyAdjustsLoad() {
        return cause == GenerationCause.LOAD;
    }

    /** Builds the table that this generation defines. */
    public SlotTable build() {
        return TableCache.of(definition());
    }

    /** Returns the member with the ID. */
    public Optional<TableMember> member(int id) {
        return members.stream().filter(member -> member.id() == id).findFirst();
    }

    /** Returns the number of members in this generation, excluding retired ones. */
    public int memberCount() {
        return Math.toIntExact(members.stream()
                .map(member -> settings.members().get(member.id()))
                .filter(setting -> setting == null || setting.admin() != AdminState.RETIRED)
                .count());
    }

    /** Returns the members that receive traffic, in ID order. */
    public List<TableMember> eligible() {
        return members.stream().filter(member -> member.effectiveWeight() > 0).toList();
    }
}
