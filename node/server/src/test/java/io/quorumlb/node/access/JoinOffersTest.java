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
import java.util.NoSuchElementException;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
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
    private final AtomicLong now = new AtomicLong();
    private final JoinOffers offers = new JoinOffers(now::get);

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
        assertArrayEquals(new byte[] {7}, offers.take(NAME, CLIENT, ""));
        assertEquals("the join token was already used", rejection(""));
        assertEquals(List.of("OfferJoin n4 OK", "FetchJoinOffer n4 OK", "FetchJoinOffer n4 NOT_FOUND"), audit);
        offers.put(offer("n4"));
        assertEquals("the join token was already used", rejection(""), "a retried call does not revive it");
    }

    /** An older lbctl names no node. */
    @ParameterizedTest
    @ValueSource(strings = {"n4", ""})
    void anOfferEndsWhenItsNodeIsRemoved(String node) {
        offers.put(offer(node));
        nodes.remove(N4);
        assertEquals("the node has joined, or was removed or replaced", rejection(""));
    }

    @Test
    void anOfferEndsWhenItsNodeIsReplaced() {
        offers.put(offer("n4"));
        nodes.put(N4, awaited(2));
        assertEquals("the node has joined, or was removed or replaced", rejection(""));
    }

    @Test
    void anOfferForAnUnknownNodeIsRejected() {
        assertThrows(IllegalArgumentException.class, () -> offers.put(offer("n5")));
    }

    @Test
    void oneTokenServesEachOfItsHostsOnce() {
        offers.put(offer("").toBuilder().setAddress("192.0.2.12").build());
        offers.put(offer("").toBuilder()
                .setAddress("192.0.2.13")
                .setLocked(ByteString.copyFrom(new byte[] {8}))
                .build());
        assertTrue(rejection("192.0.2.1,192.0.2.120").endsWith("run the command on 192.0.2.12 or 192.0.2.13"));
        assertArrayEquals(new byte[] {8}, offers.take(NAME, CLIENT, "10.0.0.1,192.0.2.13"));
        assertEquals("the join token was already used", rejection("192.0.2.13"));
        assertArrayEquals(new byte[] {7}, offers.take(NAME, CLIENT, "192.0.2.12"));
    }

    @Test
    void newerTokenEndsTheEarlierOfferOfItsHostOnly() {
        String newer = "b".repeat(32);
        offers.put(offer("").toBuilder().setAddress("192.0.2.12").build());
        offers.put(offer("").toBuilder().setAddress("192.0.2.13").build());
        offers.put(offer("").toBuilder().setName(newer).setAddress("192.0.2.12").build());
        assertArrayEquals(new byte[] {7}, offers.take(newer, CLIENT, "192.0.2.12"));
        assertEquals("the join token has expired: this host has used a newer one", rejection("192.0.2.12"));
        assertArrayEquals(new byte[] {7}, offers.take(NAME, CLIENT, "192.0.2.13"));
    }

    @Test
    void expiredAndUnknownTokensHaveDistinctErrors() {
        assertTrue(rejection("").startsWith("the join token is unknown"));
        offers.put(offer("n4"));
        now.set(JoinOffers.LIFETIME.toNanos() + 1);
        assertEquals("the join token has expired", rejection(""));
    }

    private String rejection(String hosts) {
        return String.valueOf(assertThrows(NoSuchElementException.class, () -> offers.take(NAME, CLIENT, hosts))
                .getMessage());
    }
}
