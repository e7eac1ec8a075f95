package io.quorumlb.consensus.manifest;

import io.quorumlb.consensus.machine.command.Command.CreateMember;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.SegmentChoice;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Fills in the segments that a manifest's members leave empty. */
public final class SegmentInference {
    private final Model model;
    private final ManifestOverlay after;
    private final SegmentChoice choice;
    private final SortedMap<String, List<IpAddress>> vipsByPool = new TreeMap<>();

    private SegmentInference(Model model, ManifestOverlay after) {
        this.model = model;
        this.after = after;
        this.choice = new SegmentChoice(after.segments().values().stream()
                .map(SegmentInference::candidate)
                .toList());
    }

    /**
     * Returns the manifest with a segment for every member. A member that stays at its address keeps its segment. A manifest that lists
     * no segment and leaves the choice to the cluster gets the existing segments, so that pruning keeps them.
     *
     * @param pruned selects the objects that are deleted if the manifest omits them; empty for none
     * @throws InvalidFieldException if no segment fits a member, or several do
     */
    public static Manifest complete(Manifest desired, Model model, Optional<LabelSelector> pruned) {
        boolean incomplete =
                desired.members().stream().anyMatch(member -> member.segment().isEmpty());
        boolean discovers = desired.pools().stream().anyMatch(pool -> pool.dns().isPresent());
        if (!incomplete && !discovers) {
            return desired;
        }
        Manifest manifest = pruned.filter(
                        selector -> desired.segments().isEmpty() && (incomplete || selector.equals(LabelSelector.ALL)))
                .map(selector -> desired.withSegments(model.segments().values().stream()
                        .filter(segment -> selector.matches(segment.meta().labels()))
                        .toList()))
                .orElse(desired);
        var inference = new SegmentInference(model, new ManifestOverlay(manifest, model, pruned));
        return manifest.withMembers(manifest.members().stream()
                .map(member -> member.segment().isEmpty()
                        ? new CreateMember(member.pool(), inference.segmentOf(member), member.member())
                        : member)
                .toList());
    }

    private static SegmentChoice.Candidate candidate(Segment segment) {
        return new SegmentChoice.Candidate(
                segment.name(),
                segment.networks().stream()
                        .map(network -> InterfacePrefix.parse(network.prefix().toString()))
                        .toList(),
                Stream.of(IpFamily.values()).filter(segment::hasRouter).toList(),
                segment.routed());
    }

    private String segmentOf(CreateMember entry) {
        IpAddress address = entry.member().key().address();
        return model.pool(entry.pool())
                .flatMap(pool -> model.member(pool.id(), entry.member().name()))
                .filter(existing -> existing.key().address().equals(address))
                .flatMap(existing -> model.segments().find(existing.segmentId()))
                .map(Segment::name)
                .or(() -> choice.find(address, vipsByPool.computeIfAbsent(entry.pool(), this::vipsOf)))
                .orElseThrow(() -> new InvalidFieldException(
                        "members[%s].segment".formatted(Manifest.name(entry)), choice.describeFailure(address)));
    }

    private List<IpAddress> vipsOf(String pool) {
        return after.listenersReaching(pool).stream()
                .filter(listener -> listener.pool().equals(pool))
                .map(listener -> listener.listener().vip())
                .toList();
    }
}
