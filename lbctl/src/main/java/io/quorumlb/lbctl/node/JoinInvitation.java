package io.quorumlb.lbctl.node;

import com.google.protobuf.ByteString;
import io.quorumlb.ca.CertificateAuthority;
import io.quorumlb.lbctl.ca.NodeCredentials;
import io.quorumlb.lbctl.object.ObjectPages;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.PagedList;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.proto.v1.ClusterNode;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import io.quorumlb.proto.v1.JoinOffer;
import io.quorumlb.proto.v1.ListNodesRequest;
import io.quorumlb.proto.v1.ListNodesResponse;
import io.quorumlb.proto.v1.OfferJoinRequest;
import io.quorumlb.proto.v1.OfferJoinResponse;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.text.JoinToken;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Stores a join offer in the cluster and prints the command to run on the new host. */
final class JoinInvitation {
    private static final String NETWORK_OPTIONS =
            "--uplink INTERFACE=ADDRESS/LENGTH --segment NAME=INTERFACE=ADDRESS/LENGTH";

    private static final int DEFAULT_PORT = 7403;

    private final Session session;

    JoinInvitation(Session session) {
        this.session = session;
    }

    void print(String node, String address, Optional<NodeCredentials> credentials) {
        invite(node, address, credentials);
        session.report("or, on a host that was node %s before: run 'lbnode reset' and start the node".formatted(node));
    }

    private void invite(String node, String address, Optional<NodeCredentials> credentials) {
        ListNodesResponse nodes =
                session.read(PagedList.single(stub -> stub.listNodes(ListNodesRequest.getDefaultInstance())));
        boolean witness =
                nodes.getNodesList().stream().anyMatch(listed -> listed.getId().equals(node) && listed.getWitness());
        Optional<Segment> shared = witness ? Optional.empty() : segmentOf(address);
        if (credentials.isEmpty() && (witness || shared.isPresent())) {
            session.report(
                    "next: repeat this command as root on the host that has the CA (in %s on the cluster's first host), to get the node's certificate and its join command"
                            .formatted(CertificateAuthority.NODE_DIRECTORY));
            return;
        }
        if (credentials.isEmpty()) {
            session.report(
                    "next: run 'lbctl ca issue %1$s --for node' on the host with the CA directory; then run 'lbnode init' with all nodes on the new host and start the node"
                            .formatted(node));
            return;
        }
        credentials.get().save();
        session.report("the node's certificate is saved in %s for 'lbctl ca renew'"
                .formatted(credentials.get().certificate().file()));
        var status = session.read(
                PagedList.single(stub -> stub.getClusterStatus(GetClusterStatusRequest.getDefaultInstance())));
        var offer = JoinOffer.newBuilder()
                .setClusterId(status.getClusterId())
                .setSlotFunctionValue(status.getSlotFunctionValue())
                .setNode(node)
                .addAllNodes(nodes.getNodesList())
                .setCertificate(credentials.get().certificate().text())
                .setKey(credentials.get().key().text())
                .setAuthority(credentials.get().authority().text());
        shared.ifPresent(offer::setSegment);
        JoinToken token = JoinToken.generate();
        var request = OfferJoinRequest.newBuilder()
                .setName(token.name())
                .setNode(node)
                .setAddress(shared.isPresent() ? address : "")
                .setLocked(ByteString.copyFrom(token.encrypt(offer.build().toByteArray())))
                .build();
        OfferJoinResponse stored = session.read(PagedList.single(stub -> stub.offerJoin(request)));
        String server = nodes.getNodesList().stream()
                .filter(candidate -> candidate.getId().equals(stored.getNode()))
                .map(ClusterNode::getAddress)
                .findFirst()
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.UNKNOWN,
                        "the responding node %s is not a member of the cluster".formatted(stored.getNode())));
        String port = stored.getPort() == 0 || stored.getPort() == DEFAULT_PORT ? "" : ":" + stored.getPort();
        session.report("next, run on the new host within %d minutes: lbnode join %s/%s%s"
                .formatted(
                        TimeUnit.SECONDS.toMinutes(stored.getSeconds()),
                        server + port,
                        token,
                        witness ? "" : options(node, shared)));
    }

    /** Returns the segment that contains a node's address, or else a routed one. Only a shared interface can carry both. */
    private Optional<Segment> segmentOf(String address) {
        IpAddress own = IpAddress.parse(address);
        List<Segment> segments = session.read(ObjectPages.segments()).getSegmentsList();
        return segments.stream()
                .filter(segment -> !segment.getPrefix().isEmpty()
                        && InterfacePrefix.parse(segment.getPrefix()).contains(own))
                .findFirst()
                .or(() -> segments.stream().filter(Segment::getRouted).findFirst());
    }

    /** Returns the options that the operator must fill in. */
    private static String options(String node, Optional<Segment> shared) {
        if (shared.isEmpty()) {
            return " " + NETWORK_OPTIONS;
        }
        if (shared.get().getRouted()
                || shared.get().getGatewaysList().stream()
                        .anyMatch(gateway -> gateway.getNode().equals(node))) {
            return "";
        }
        return shared.get().getPrefix6().isEmpty() ? " --unused ADDRESS" : " --unused ADDRESS,ADDRESS6";
    }
}
