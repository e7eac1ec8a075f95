package io.quorumlb.node.access;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.Enrollment;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.net.IpAddress;
import io.quorumlb.proto.v1.OfferJoinRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JoinOffersTest {
    private static final NodeId N4 = new NodeId("n4");
    private static final String NAME = "a".repeat(32);
    private static final String CLIENT = "192.0.2.14:40000";

    private final Map<NodeId, ClusterNode> nodes = new TreeMap<>(Map.of(N4, awaited(1)));
    private final List<String> audit = new ArrayList<>();
    private final JoinOffers offers = new JoinOffers(() -> 0);

    private static ClusterNode awaited(long enrollment) {
        return new ClusterNode(N4, IpAddress.parse("192.0.2.14"), VotingRole.JOINING, "", Enrollment.of(enrollment));
    }

    private static OfferJoinRequest offer(String node) {
        return OfferJoinRequest.newBuilder()
                .setName(NAME)
                .setNode(node)
                .setLocked(ByteString.copyFrom(new byte[] {7}))
                .build();
    }

    @BeforeEach
    void serve() {
        offers.servedAt(
                8443,
                () -> nodes,
                record -> audit.add(record.getMethod() + " " + record.getObject() + " " + record.getStatus()));
    }

    @Test
    void anOfferIsServedOnceAndAudited() {
        offers.put(offer("n4"));
        assertEquals(8443, offers.port());
        assertArrayEquals(new byte[] {7}, offers.take(NAME, CLIENT).orElseThrow());
        assertTrue(offers.take(NAME, CLIENT).isEmpty());
        assertEquals(List.of("OfferJoin n4 OK", "FetchJoinOffer n4 OK", "FetchJoinOffer n4 NOT_FOUND"), audit);
        offers.put(offer("n4"));
        assertTrue(offers.take(NAME, CLIENT).isEmpty(), "a retried call does not revive it");
    }

    /** An older lbctl names no node. */
    @ParameterizedTest
    @ValueSource(strings = {"n4", ""})
    void anOfferEndsWhenItsNodeIsRemoved(String node) {
        offers.put(offer(node));
        nodes.remove(N4);
        assertTrue(offers.take(NAME, CLIENT).isEmpty());
    }

    @Test
    void anOfferEndsWhenItsNodeIsReplaced() {
        offers.put(offer("n4"));
        nodes.put(N4, awaited(2));
        assertTrue(offers.take(NAME, CLIENT).isEmpty());
    }

    @Test
    void anOfferForAnUnknownNodeIsRejected() {
        assertThrows(IllegalArgumentException.class, () -> offers.put(offer("n5")));
    }
}
