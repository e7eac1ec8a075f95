package io.quorumlb.node.peer;

import io.grpc.stub.StreamObserver;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.wire.ConnectionQueryCodec;
import io.quorumlb.ovs.sourcenat.query.ConnectionQuery;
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
import io.quorumlb.proto.v1.InstallCertificatesRequest;
import io.quorumlb.proto.v1.InstallCertificatesResponse;
import io.quorumlb.proto.v1.ListRefusalsRequest;
import io.quorumlb.proto.v1.ListRefusalsResponse;
import io.quorumlb.proto.v1.NodeCertificates;
import io.quorumlb.proto.v1.NodeCounters;
import io.quorumlb.proto.v1.NodeProbes;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.NodeTrafficQuery;
import io.quorumlb.proto.v1.NodeTrafficReport;
import io.quorumlb.proto.v1.PeerServiceGrpc.PeerServiceStub;
import io.quorumlb.proto.v1.ProbeAddressesRequest;
import io.quorumlb.proto.v1.ProbeAddressesResponse;
import io.quorumlb.proto.v1.QueryConnectionsResponse;
import io.quorumlb.proto.v1.TraceRequest;
import io.quorumlb.proto.v1.TraceResponse;
import io.quorumlb.proto.v1.TracedPacket;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * A unary request to a peer.
 *
 * @param call sends the request
 * @param convert converts a node's response; a node can report only about itself
 * @param fallback builds the fallback result from the reason why a node did not respond
 * @param <R> the wire response
 * @param <T> the converted result
 */
public record PeerRequest<R, T>(
        Call<R> call, BiFunction<NodeId, R, T> convert, BiFunction<NodeId, String, T> fallback) {
    /** Sends the request on a stub. */
    @FunctionalInterface
    interface Call<R> {
        void send(PeerServiceStub peer, Caller caller, StreamObserver<R> observer);
    }

    /** Requests the node's switch counters. */
    public static PeerRequest<GetNodeCountersResponse, NodeCounters> counters(GetCountersRequest query) {
        return new PeerRequest<>(
                (peer, caller, observer) -> peer.getNodeCounters(
                        GetNodeCountersRequest.newBuilder()
                                .setCaller(caller)
                                .setWanted(query)
                                .build(),
                        observer),
                (node, response) -> response.getCounters().toBuilder()
                        .setNode(node.value())
                        .setAnswered(true)
                        .build(),
                (node, reason) -> NodeCounters.newBuilder()
                        .setNode(node.value())
                        .setReason(reason)
                        .build());
    }

    /** Requests the node's traffic. */
    public static PeerRequest<GetNodeCountersResponse, NodeTrafficReport> traffic(NodeTrafficQuery query) {
        return new PeerRequest<>(
                (peer, caller, observer) -> peer.getNodeCounters(
                        GetNodeCountersRequest.newBuilder()
                                .setCaller(caller)
                                .setTraffic(query)
                                .build(),
                        observer),
                (_, response) -> response.getTraffic(),
                (_, reason) -> NodeTrafficReport.newBuilder().setError(reason).build());
    }

    /** Requests a trace of a packet through the node. */
    public static PeerRequest<TraceResponse, NodeTrace> trace(TracedPacket packet) {
        return new PeerRequest<>(
                (peer, caller, observer) -> peer.trace(
                        TraceRequest.newBuilder()
                                .setCaller(caller)
                                .setPacket(packet)
                                .build(),
                        observer),
                (node, response) ->
                        response.getTrace().toBuilder().setNode(node.value()).build(),
                (node, reason) -> NodeTrace.newBuilder()
                        .setNode(node.value())
                        .setTrouble(reason)
                        .build());
    }

    /** Requests the node's probe results for a member. */
    public static PeerRequest<GetNodeProbesResponse, NodeProbes> probes(int memberId) {
        return new PeerRequest<>(
                (peer, caller, observer) -> peer.getNodeProbes(
                        GetNodeProbesRequest.newBuilder()
                                .setCaller(caller)
                                .setMemberId(memberId)
                                .build(),
                        observer),
                (node, response) -> response.getProbes().toBuilder()
                        .setNode(node.value())
                        .setAnswered(true)
                        .build(),
                (node, reason) -> NodeProbes.newBuilder()
                        .setNode(node.value())
                        .setReason(reason)
                        .build());
    }

    /** Requests an ARP/ND probe of addresses. Without a response the result names no interface. */
    public static PeerRequest<ProbeAddressesResponse, ProbeAddressesResponse> addresses(
            String segment, List<String> addresses) {
        return new PeerRequest<>(
                (peer, caller, observer) -> peer.probeAddresses(
                        ProbeAddressesRequest.newBuilder()
                                .setCaller(caller)
                                .setSegment(segment)
                                .addAllAddresses(addresses)
                                .build(),
                        observer),
                (_, response) -> response,
                (_, _) -> ProbeAddressesResponse.getDefaultInstance());
    }

    /** Requests a page of the source NAT connections in the node's switch. */
    public static PeerRequest<QueryConnectionsResponse, QueryOutcome> connections(ConnectionQuery query) {
        return new PeerRequest<>(
                (peer, caller, observer) -> peer.queryConnections(ConnectionQueryCodec.toWire(caller, query), observer),
                (_, response) -> {
                    try {
                        return new QueryOutcome.Listed(ConnectionQueryCodec.fromWire(response));
                    } catch (IllegalArgumentException e) {
                        return new QueryOutcome.Failed("malformed response: " + e.getMessage());
                    }
                },
                (_, reason) -> new QueryOutcome.Failed(reason));
    }

    /** Requests the client calls that the node has rejected. */
    public static PeerRequest<ListRefusalsResponse, PeerRejectedCalls> rejectedCalls() {
        return new PeerRequest<>(
                (peer, caller, observer) -> peer.listRefusals(
                        ListRefusalsRequest.newBuilder().setCaller(caller).build(), observer),
                (node, response) -> new PeerRejectedCalls.Reported(response.getRecordsList().stream()
                        .map(record -> record.toBuilder().setNode(node.value()).build())
                        .toList()),
                (_, reason) -> new PeerRejectedCalls.NoResponse(reason));
    }

    /** Delivers renewed certificates, if any, and requests those in use. The result lacks the node's ID. */
    public static PeerRequest<InstallCertificatesResponse, NodeCertificates> certificates(List<String> chains) {
        return new PeerRequest<>(
                (peer, caller, observer) -> peer.installCertificates(
                        InstallCertificatesRequest.newBuilder()
                                .setCaller(caller)
                                .addAllChains(chains)
                                .build(),
                        observer),
                (_, response) -> response.getCertificates(),
                (_, reason) -> NodeCertificates.newBuilder()
                        .setError(
                                "it is unreachable (%s); start it and repeat the renewal, or see 'Revive an expired cluster' in the manual"
                                        .formatted(reason))
                        .build());
    }

    /** Requests the results of the node's doctor checks. */
    public static PeerRequest<ExamineResponse, Examination> examination() {
        return new PeerRequest<>(
                (peer, caller, observer) -> peer.examine(
                        ExamineRequest.newBuilder().setCaller(caller).build(), observer),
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
     * @param recipient the node that receives the request
     * @param to the new leader; empty for any other node
     */
    static PeerRequest<HandOverResponse, LeadershipTransferResult> transferLeadership(
            NodeId recipient, NodeId leader, Optional<NodeId> to) {
        return new PeerRequest<>(
                (peer, caller, observer) -> peer.handOver(
                        HandOverRequest.newBuilder()
                                .setCaller(caller)
                                .setTo(to.map(NodeId::value).orElse(""))
                                .setLeader(leader.equals(recipient) ? "" : leader.value())
                                .build(),
                        observer),
                (_, response) -> new LeadershipTransferResult(true, response.getTrouble()),
                (_, reason) ->
                        new LeadershipTransferResult(false, "leader %s is unreachable: %s".formatted(leader, reason)));
    }

    /** Returns an observer for a node's response. */
    PeerResponseObserver<R, T> observerFor(NodeId node) {
        return new PeerResponseObserver<>(
                response -> convert.apply(node, response), reason -> fallback.apply(node, reason));
    }
}
