package io.quorumlb.storm.run.lab;

import com.google.protobuf.Message;
import io.quorumlb.proto.v1.AddNodeRequest;
import io.quorumlb.proto.v1.GetNodeStatusRequest;
import io.quorumlb.proto.v1.RemoveNodeRequest;
import io.quorumlb.proto.v1.ReplaceNodeRequest;
import io.quorumlb.proto.v1.SetNodeMaintenanceRequest;
import io.quorumlb.proto.v1.TransferLeadershipRequest;
import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.history.Disruption;
import io.quorumlb.storm.history.Disruption.Kind;
import io.quorumlb.storm.history.Disruption.Phase;
import io.quorumlb.storm.run.api.ApiClient;
import io.quorumlb.storm.run.api.Cluster;
import io.quorumlb.storm.run.plan.Layout;
import io.quorumlb.storm.run.plan.Step;
import io.quorumlb.storm.run.record.Poll;
import io.quorumlb.storm.run.record.Recorder;
import io.quorumlb.storm.run.record.Signal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Carries out one step: a fault through its script, or a node operation as the manual describes it. */
public final class StepRunner {
    /** The time for which an operation is repeated while the cluster rejects it. */
    private static final Duration RETRY_LIMIT = Duration.ofSeconds(8);

    private static final Duration CONTROLLER_START = Duration.ofMinutes(2);

    /** The logs that a removed or reset node sets aside. They would fill the small disk of {@code fill-disk}. */
    private static final String DELETE_OLD_LOGS =
            "rm -rf /var/lib/quorumlb/raft.before-* /var/lib/quorumlb/raft-removed-*";

    private final Layout layout;
    private final Shell shell;
    private final Cluster cluster;
    private final Recorder recorder;
    private final ApiClient api;
    private final Step step;
    private final Signal stop;

    /**
     * Prepares the step.
     *
     * @param api a client that no other step uses
     * @param stop shortens the step, which still leaves the node as it found it
     */
    public StepRunner(
            Layout layout, Shell shell, Cluster cluster, Recorder recorder, ApiClient api, Step step, Signal stop) {
        this.layout = layout;
        this.shell = shell;
        this.cluster = cluster;
        this.recorder = recorder;
        this.api = api;
        this.step = step;
        this.stop = stop;
    }

    /**
     * Returns once the step has ended.
     *
     * @throws IllegalStateException if an operation began and cannot be finished
     */
    public StepResult run() {
        Optional<String> script = step.action().script();
        if (script.isPresent()) {
            return new FaultScripts(shell, recorder).run(step, script.get(), stop);
        }
        return switch (step.action()) {
            case MAINTENANCE -> record(Kind.MAINTENANCE, this::maintain);
            case REMOVE_AND_ADD_NODE -> removeAndAdd();
            case REPLACE_NODE -> record(Kind.REPLACE_NODE, this::replace);
            case TRANSFER_LEADERSHIP -> record(Kind.TRANSFER_LEADERSHIP, _ -> transferLeadership());
            case RENEW_CERTIFICATE -> record(Kind.RENEW_CERTIFICATE, _ -> renewCertificates());
            case BACKUP -> record(Kind.BACKUP, _ -> Backups.take(cluster));
            default -> throw new IllegalArgumentException(step + " has neither a script nor an operation");
        };
    }

    private StepResult record(Kind kind, Function<Disruption, StepResult> operation) {
        Disruption begun = recorder.begin(recorder.now(), kind, step.targets(), "");
        StepResult result = operation.apply(begun);
        recorder.advance(begun, Phase.HEALED);
        return result;
    }

    private String node() {
        return step.targets().getFirst();
    }

    private static StepResult resultOf(Call call) {
        return call.response().isPresent() ? new StepResult.Done() : new StepResult.Skipped(ApiClient.failure(call));
    }

    private StepResult maintain(Disruption begun) {
        SetNodeMaintenanceRequest off =
                SetNodeMaintenanceRequest.newBuilder().setNode(node()).build();
        Call call = api.attempt(
                off.toBuilder().setMaintenance(true).setReason("storm").build(), RETRY_LIMIT);
        if (call.response().isPresent()) {
            recorder.advance(begun, Phase.ACTIVE);
            var _ = stop.await(step.length());
            var _ = api.require(off, Message.class);
        }
        return resultOf(call);
    }

    private StepResult removeAndAdd() {
        boolean witness = !layout.forwarders().contains(node());
        StepResult removal = record(Kind.REMOVE_NODE, _ -> {
            Call call = api.attempt(RemoveNodeRequest.newBuilder().setId(node()).build(), RETRY_LIMIT);
            if (call.response().isPresent()) {
                awaitAdmissionRequest();
            }
            return resultOf(call);
        });
        if (removal instanceof StepResult.Skipped) {
            return removal;
        }
        var _ = stop.await(step.length());
        return record(
                Kind.ADD_NODE,
                _ -> admit(AddNodeRequest.newBuilder()
                        .setId(node())
                        .setAddress(cluster.address(node()))
                        .setWitness(witness)
                        .build()));
    }

    /** A reset leaves the node as the loss of its disk would. */
    private StepResult replace(Disruption begun) {
        try {
            var _ = shell.runIn(node(), "/opt/lab/controller stop && lbnode reset --node " + node());
        } finally {
            var _ = shell.runIn(node(), "/opt/lab/controller start");
        }
        recorder.advance(begun, Phase.ACTIVE);
        var _ = stop.await(step.length());
        awaitAdmissionRequest();
        return admit(ReplaceNodeRequest.newBuilder().setId(node()).build());
    }

    /** Waits until the node's controller has started without a Raft log. */
    private void awaitAdmissionRequest() {
        Poll.require(
                node() + " does not wait for admission",
                CONTROLLER_START,
                () -> Optional.of(shell.runIn(node(), "curl -sS -m 5 http://127.0.0.1:7480/readyz || true"))
                        .filter(readiness -> !readiness.contains("waiting to be admitted")));
    }

    private StepResult admit(Message request) {
        var _ = api.require(request, Message.class);
        Poll.require(
                node() + " does not run",
                CONTROLLER_START,
                () -> Optional.of(api.call(node(), GetNodeStatusRequest.getDefaultInstance()))
                        .filter(call -> call.response().isEmpty())
                        .map(ApiClient::failure));
        var _ = shell.runIn(node(), DELETE_OLD_LOGS);
        return new StepResult.Done();
    }

    private StepResult transferLeadership() {
        return resultOf(
                api.resolve(TransferLeadershipRequest.newBuilder().setTo(node()).build()));
    }

    private StepResult renewCertificates() {
        var _ = shell.run(List.of("cluster-compose/access", "--renew", node()));
        return new StepResult.Done();
    }
}
