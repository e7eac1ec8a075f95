package io.quorumlb.kube.balancer;

import io.quorumlb.client.ChangeWatch;
import io.quorumlb.client.Pages;
import io.quorumlb.client.QuorumlbClient;
import io.quorumlb.client.RejectedException;
import io.quorumlb.kube.reconcile.Ownership;
import io.quorumlb.kube.reconcile.Snapshot;
import io.quorumlb.kube.reconcile.Step;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.ChangeKind;
import io.quorumlb.proto.v1.ClusterEvent;
import io.quorumlb.proto.v1.CommittedChange;
import io.quorumlb.proto.v1.ExportRequest;
import io.quorumlb.proto.v1.ExportResponse;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListNodesRequest;
import io.quorumlb.proto.v1.ListPrefixListsRequest;
import io.quorumlb.proto.v1.ListSegmentsRequest;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.MissingProof;
import io.quorumlb.proto.v1.PrefixList;
import io.quorumlb.proto.v1.UpgradePoolRequest;
import io.quorumlb.proto.v1.WaitForGenerationRequest;
import io.quorumlb.proto.v1.WaitForGenerationResponse;
import io.quorumlb.proto.v1.WatchResponse;
import io.quorumlb.proto.v1.WriteOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The controller's requests to quorumlb. All methods block and throw the client library's exceptions. */
public final class BalancerApi {
    private static final Logger LOG = LoggerFactory.getLogger(BalancerApi.class);
    private static final int VERIFY_MILLIS = 5_000;

    private final QuorumlbClient client;
    private final Ownership ownership;

    /** Uses a client that the caller closes. */
    public BalancerApi(QuorumlbClient client, Ownership ownership) {
        this.client = client;
        this.ownership = ownership;
    }

    /** Starts a watch. A snapshot that is read afterwards misses no change. */
    public ChangeWatch watch() {
        return client.watch();
    }

    /** Returns the next changes. Events omit the prefixes of a list, so this reads those of the controller's lists. */
    public List<WatchResponse> poll(ChangeWatch watch, Duration wait) {
        return watch.poll(wait).stream()
                .map(CommittedChange::getChange)
                .map(change -> change.toBuilder()
                        .clearEvents()
                        .addAllEvents(change.getEventsList().stream()
                                .map(this::withPrefixes)
                                .toList())
                        .build())
                .toList();
    }

    /** If the list has changed again or is gone, a later event follows, and the expected revision fails any write before it. */
    private ClusterEvent withPrefixes(ClusterEvent event) {
        PrefixList list = event.getPrefixList().getPrefixList();
        if (!ownership.owns(list.getLabelsMap()) || event.getPrefixList().getKind() == ChangeKind.CHANGE_KIND_DELETED) {
            return event;
        }
        try {
            var response = client.linearizable()
                    .listPrefixLists(ListPrefixListsRequest.newBuilder()
                            .setName(list.getName())
                            .build());
            return event.toBuilder()
                    .setPrefixList(event.getPrefixList().toBuilder().setPrefixList(response.getPrefixLists(0)))
                    .build();
        } catch (RejectedException e) {
            if (e.reason().equals("NOT_FOUND")) {
                return event;
            }
            throw e;
        }
    }

    /** Reads the current configuration revision from a quorum. */
    public long revision() {
        return client.linearizable()
                .listSegments(ListSegmentsRequest.getDefaultInstance())
                .getRevision();
    }

    /** Reads the current state from a quorum. */
    public Snapshot snapshot() {
        var control = client.linearizable();
        ExportResponse export = control.export(ExportRequest.getDefaultInstance());
        List<String> healthy = Pages.stream(
                        control::listMembers,
                        ListMembersRequest.newBuilder()
                                .setLabelSelector(ownership.selector())
                                .build())
                .flatMap(page -> page.getMembersList().stream())
                .filter(member -> member.getEffectiveWeight() > 0)
                .map(member -> member.getMember().getPool())
                .distinct()
                .toList();
        return new Snapshot(
                export.getRevision(),
                export.getSite(),
                control.listNodes(ListNodesRequest.getDefaultInstance()).getNodesList(),
                healthy);
    }

    /**
     * Commits the step unless the configuration has changed since it was planned. This also fences a former leader,
     * whose delayed write fails once its successor has written.
     *
     * @return the revision after the write
     */
    public long write(Step.Write step, long plannedAt) {
        var options = WriteOptions.newBuilder().setExpectedRevision(plannedAt);
        var apply = ApplyRequest.newBuilder().setOptions(options);
        return switch (step) {
            case Step.Upsert(var selector, var objects) -> {
                ApplyResponse response = client.control()
                        .apply(apply.setLabelSelector(selector).setSite(objects).build());
                response.getWarningsList()
                        .forEach(warning ->
                                LOG.warn("event=write-warning revision={} {}", response.getRevision(), warning));
                yield response.getRevision();
            }
            case Step.Prune(var selector, var kept) ->
                client.control()
                        .apply(apply.setLabelSelector(selector)
                                .setSite(kept)
                                .setPrune(true)
                                .build())
                        .getRevision();
            case Step.Resize(var pool, var slots) ->
                client.control()
                        .upgradePool(UpgradePoolRequest.newBuilder()
                                .setPool(pool)
                                .setSlots(slots)
                                .setOptions(options)
                                .build())
                        .getRevision();
        };
    }

    /**
     * Waits until the switches have the revision. After five seconds a majority that includes the VIP's owner
     * suffices, so that one faulty node does not hold back every new Service.
     *
     * @return the problem; empty on success
     */
    public Optional<String> verify(Step.Verify step, long revision) {
        for (String pool :
                step.listeners().stream().map(Listener::getPool).distinct().toList()) {
            var response = client.control()
                    .waitForGeneration(WaitForGenerationRequest.newBuilder()
                            .setPool(pool)
                            .setRevision(revision)
                            .setTimeoutMillis(VERIFY_MILLIS)
                            .build());
            Optional<String> problem = problem(pool, response);
            if (problem.isPresent()) {
                return problem;
            }
        }
        return Optional.empty();
    }

    /** Returns the reason why too few nodes have verified a pool; empty if enough have. */
    static Optional<String> problem(String pool, WaitForGenerationResponse response) {
        if (response.getProven()) {
            return Optional.empty();
        }
        if (response.getProvenByCount() <= response.getMissingCount()) {
            return Optional.of("no majority of the quorumlb nodes has installed pool %s yet: see 'lbctl cluster status'"
                    .formatted(pool));
        }
        return response.getMissingList().stream()
                .filter(MissingProof::getOwnsVip)
                .findFirst()
                .map(owner -> "node %s owns the VIP and has not installed pool %s yet: see 'lbctl cluster status'"
                        .formatted(owner.getNode(), pool));
    }
}
