package io.quorumlb.node.api.config;

import io.quorumlb.consensus.manifest.ExactServices;
import io.quorumlb.consensus.manifest.ForwardingInference;
import io.quorumlb.consensus.manifest.Manifest;
import io.quorumlb.consensus.manifest.ManifestDiff;
import io.quorumlb.consensus.manifest.ManifestDiff.Absent;
import io.quorumlb.consensus.manifest.ManifestPlan;
import io.quorumlb.consensus.manifest.SegmentInference;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.node.api.call.ProbeSecrets;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.ListQuery;
import io.quorumlb.node.core.query.LinkCheck;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Pool;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Completes a manifest with the stored secrets, segments and forwarding modes that it omits, and diffs it. */
public final class ManifestPlanner {
    private ManifestPlanner() {}

    /**
     * The plan for a manifest.
     *
     * @param manifest the completed manifest
     * @param warnings the inferred settings that the caller should know
     */
    public record Planned(Manifest manifest, ManifestPlan plan, List<String> warnings) {}

    /**
     * Plans a request against a node's state.
     *
     * @throws io.grpc.StatusRuntimeException with INVALID_ARGUMENT, naming the object and its field
     */
    public static Planned plan(ApplyRequest request, NodeState state) {
        Model model = state.cluster().model();
        LabelSelector selector = ListQuery.selector(request.getLabelSelector());
        Optional<LabelSelector> pruned = Optional.of(selector).filter(_ -> request.getPrune());
        Manifest given = ManifestCodec.fromWire(
                ProbeSecrets.resolveMasks(ServiceOmissions.complete(request, state.cluster()), model), state);
        ForwardingInference.Result completed = ForwardingInference.complete(
                withSegments(given, model, pruned),
                request.getSite().getPoolsList().stream()
                        .filter(pool -> pool.getForwarding() == Forwarding.FORWARDING_UNSPECIFIED)
                        .map(Pool::getName)
                        .toList(),
                state.cluster(),
                pruned,
                segment -> LinkCheck.isShared(state, segment));
        return new Planned(
                completed.manifest(),
                ManifestDiff.between(
                        completed.manifest(),
                        model,
                        request.getPrune() ? Absent.DELETED : Absent.KEPT,
                        selector,
                        Set.copyOf(request.getReplaceableMembersList())::contains,
                        new ExactServices(request.getExactServicesList())),
                completed.warnings());
    }

    private static Manifest withSegments(Manifest given, Model model, Optional<LabelSelector> pruned) {
        try {
            return SegmentInference.complete(given, model, pruned);
        } catch (InvalidFieldException e) {
            String object = e.field().substring(0, e.field().lastIndexOf('.'));
            throw ApiErrors.invalidInState(e.field(), object + ": " + e.getMessage());
        }
    }
}
