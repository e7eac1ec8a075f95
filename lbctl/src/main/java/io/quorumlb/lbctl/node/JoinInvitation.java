package io.quorumlb.lbctl.node;

import com.google.protobuf.ByteString;
import io.quorumlb.lbctl.ca.NodeCredentials;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.PagedList;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.proto.v1.ClusterNode;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import io.quorumlb.proto.v1.JoinOffer;
import io.quorumlb.proto.v1.ListNodesRequest;
import io.quorumlb.proto.v1.ListNodesResponse;
import io.quorumlb.proto.v1.OfferJoinRequest;
import io.quorumlb.proto.v1.OfferJoinResponse;
import io.quorumlb.text.JoinToken;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Says what to type on a machine that is to become a node, and has the cluster keep what it needs for that. */
final class JoinInvitation {
    private static final String NETWORK = "--uplink INTERFACE=ADDRESS/LENGTH --segment NAME=INTERFACE=ADDRESS/LENGTH";

    private static final int DEFAULT_PORT = 7403;

    private final Session session;

    JoinInvitation(Session session) {
        this.session = session;
    }

    void say(String node, Optional<NodeCredentials> credentials) {
        invite(node, credentials);
        session.say("or, on a machine that was node %s before: lbnode reset, and start it".formatted(node));
    }

    private void invite(String node, Optional<NodeCredentials> credentials) {
        if (credentials.isEmpty()) {
            session.say(
                    "next: its certificate, by 'lbctl ca issue %1$s --for node', on the machine with the authority's folder; then there 'lbnode init' with all nodes, and start it"
                            .formatted(node));
            return;
        }
        credentials.get().save();
        session.say("its certificate is kept in %s, for 'lbctl ca renew'"
                .formatted(credentials.get().certificate().file()));
        ListNodesResponse nodes =
                session.read(PagedList.single(stub -> stub.listNodes(ListNodesRequest.getDefaultInstance())));
        String cluster = session.read(
                        PagedList.single(stub -> stub.getClusterStatus(GetClusterStatusRequest.getDefaultInstance())))
                .getClusterId();
        var offer = JoinOffer.newBuilder()
                .setClusterId(cluster)
                .setNode(node)
                .addAllNodes(nodes.getNodesList())
                .setCertificate(credentials.get().certificate().text())
                .setKey(credentials.get().key().text())
                .setAuthority(credentials.get().authority().text())
                .build();
        JoinToken token = JoinToken.make();
        var request = OfferJoinRequest.newBuilder()
                .setName(token.name())
                .setNode(node)
                .setLocked(ByteString.copyFrom(token.lock(offer.toByteArray())))
                .build();
        OfferJoinResponse kept = session.read(PagedList.single(stub -> stub.offerJoin(request)));
        String address = nodes.getNodesList().stream()
                .filter(known -> known.getId().equals(kept.getNode()))
                .map(ClusterNode::getAddress)
                .findFirst()
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.UNKNOWN, "the answering node %s is none of the cluster's".formatted(kept.getNode())));
        String port = kept.getPort() == 0 || kept.getPort() == DEFAULT_PORT ? "" : ":" + kept.getPort();
        session.say("next, on the new machine within %d minutes: lbnode join %s/%s %s"
                .formatted(TimeUnit.SECONDS.toMinutes(kept.getSeconds()), address + port, token, NETWORK));
    }
}
