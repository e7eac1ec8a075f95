package io.quorumlb.node.gossip;

import io.grpc.stub.StreamObserver;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.proto.v1.Caller;
import io.quorumlb.proto.v1.Examination;
import io.quorumlb.proto.v1.ExamineRequest;
import io.quorumlb.proto.v1.ExamineResponse;
import io.quorumlb.proto.v1.GetCountersRequest;
import io.quorumlb.proto.v1.GetNodeCountersRequest;
import io.quorumlb.proto.v1.GetNodeCountersResponse;
import io.quorumlb.proto.v1.GetNodeProbesRequest;
import io.quorumlb.proto.v1.GetNodeProbesResponse;
import io.quorumlb.proto.v1.HandOverRequest;
import io.quorumlb.proto.v1.HandOverResponse;
import io.quorumlb.proto.v1.ListRefusalsRequest;
import io.quorumlb.proto.v1.ListRefusalsResponse;
import io.quorumlb.proto.v1.NodeCounters;
import io.quorumlb.proto.v1.NodeProbes;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.PeerServiceGrpc.PeerServiceStub;
import io.quorumlb.proto.v1.TraceRequest;
import io.quorumlb.proto.v1.TraceResponse;
import io.quorumlb.proto.v1.TracedPacket;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * A unary request to a peer.
 *
 * @param call sends the request
 * @param said converts a node's response; a node can report only about itself
 * @param none builds the fallback result from the reason why a node did not respond
 * @param <R> the wire response
 * @param <T> the converted result
 */
public record PeerQuestion<R, T>(Call<R> call, BiFunction<NodeId, R, T> said, BiFunction<NodeId, String, T> none) {
    /** Sends the request on a stub. */
    @FunctionalInterface
    interface Call<R> {
        void ask(PeerServiceStub peer, Caller caller, StreamObserver<R> answer);
    }

    /** Requests the node's switch counters. */
    public static PeerQuestion<GetNodeCountersResponse, NodeCounters> counters(GetCountersRequest wanted) {
        return new PeerQuestion<>(
                (peer, caller, answer) -> peer.getNodeCounters(
                        GetNodeCountersRequest.newBuilder()
                                .setCaller(caller)
                                .setWanted(wanted)
                                .build(),
                        answer),
                (node, response) -> response.getCounters().toBuilder()
                        .setNode(node.value())
                        .setAnswered(true)
                        .build(),
                (node, reason) -> NodeCounters.newBuilder()
                        .setNode(node.value())
                        .setReason(reason)
                        .build());
    }

    /** Requests a trace of a packet through the node. */
    public static PeerQuestion<TraceResponse, NodeTrace> trace(TracedPacket packet) {
        return new PeerQuestion<>(
                (peer, caller, answer) -> peer.trace(
                        TraceRequest.newBuilder()
                                .setCaller(caller)
                                .setPacket(packet)
                                .build(),
                        answer),
                (node, response) ->
                        response.getTrace().toBuilder().setNode(node.value()).build(),
                (node, reason) -> NodeTrace.newBuilder()
                        .setNode(node.value())
                        .setTrouble(reason)
                        .build());
    }

    /** Requests the node's probe results for a member. */
    public static PeerQuestion<GetNodeProbesResponse, NodeProbes> probes(int memberId) {
        return new PeerQuestion<>(
                (peer, caller, answer) -> peer.getNodeProbes(
                        GetNodeProbesRequest.newBuilder()
                                .setCaller(caller)
                                .setMemberId(memberId)
                                .build(),
                        answer),
                (node, response) -> response.getProbes().toBuilder()
                        .setNode(node.value())
                        .setAnswered(true)
                        .build(),
                (node, reason) -> NodeProbes.newBuilder()
                        .setNode(node.value())
                        .setReason(reason)
                        .build());
    }

    /** Requests the client calls that the node has rejected. */
    public static PeerQuestion<ListRefusalsResponse, PeerRefusals> refusals() {
        return new PeerQuestion<>(
                (peer, caller, answer) -> peer.listRefusals(
                        ListRefusalsRequest.newBuilder().setCaller(caller).build(), answer),
                (node, response) -> new PeerRefusals.Told(response.getRecordsList().stream()
                        .map(record -> record.toBuilder().setNode(node.value()).build())
                        .toList()),
                (_, reason) -> new PeerRefusals.Silent(reason));
    }

    /** Requests the results of the node's doctor checks. */
    public static PeerQuestion<ExamineResponse, Examination> examination() {
        return new PeerQuestion<>(
                (peer, caller, answer) -> peer.examine(
                        ExamineRequest.newBuilder().setCaller(caller).build(), answer),
                (node, response) -> response.getExamination().toBuilder()
                        .setNode(node.value())
                        .build(),
                (node, reason) -> Examination.newBuilder()
                        .setNode(node.value())
                        .setReason(reason)
                        .build());
    }

    /**
     * Requests a leadership transfer, from the leader itself or through a relay.
     *
     * @param asked the node that receives the request
     * @param to the new leader; empty for any other node
     */
    static PeerQuestion<HandOverResponse, HandOver> handOver(NodeId asked, NodeId leader, Optional<NodeId> to) {
        return new PeerQuestion<>(
                (peer, caller, answer) -> peer.handOver(
                        HandOverRequest.newBuilder()
                                .setCaller(caller)
                                .setTo(to.map(NodeId::value).orElse(""))
                                .setLeader(leader.equals(asked) ? "" : leader.value())
                                .build(),
                        answer),
                (_, response) -> new HandOver(true, response.getTrouble()),
                (_, reason) -> new HandOver(false, "leader %s is unreachable: %s".formatted(leader, reason)));
    }

    /** Returns an observer for a node's response. */
    PeerAnswer<R, T> answerOf(NodeId node) {
        return new PeerAnswer<>(response -> said.apply(node, response), reason -> none.apply(node, reason));
    }
}
