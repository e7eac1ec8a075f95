package io.quorumlb.consensus.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpAddress;
import org.junit.jupiter.api.Test;

class EnrollmentTest {
    private static final Enrollment FIRST = Enrollment.of(1);
    private static final Enrollment SECOND = Enrollment.of(-1);

    private static ClusterNode node(String disk, Enrollment enrollment) {
        return new ClusterNode(new NodeId("n3"), IpAddress.parse("192.0.2.13"), VotingRole.JOINING, disk, enrollment);
    }

    @Test
    void stampReplacesAnEarlierStamp() {
        assertEquals("d/0000000000000001", FIRST.stamp("d"));
        assertEquals("d/ffffffffffffffff", SECOND.stamp(FIRST.stamp("d")));
        assertEquals("d", Enrollment.NONE.stamp(FIRST.stamp("d")));
    }

    @Test
    void malformedStampIsNoEnrollment() {
        assertEquals(FIRST, Enrollment.ofDisk(FIRST.stamp("d")));
        assertEquals(Enrollment.NONE, Enrollment.ofDisk("0000000000000001"));
        assertEquals(Enrollment.NONE, Enrollment.ofDisk("d/xyz"));
        assertThrows(IllegalArgumentException.class, () -> new Enrollment("xyz"));
    }

    @Test
    void awaitedNodeAcceptsOnlyDirectoriesOfItsEnrollment() {
        assertTrue(node("", SECOND).accepts(SECOND.stamp("new")));
        assertFalse(node("", SECOND).accepts(FIRST.stamp("old")));
        assertFalse(node("", SECOND).accepts("old"));
        assertTrue(node("", Enrollment.NONE).accepts("any"));
    }

    @Test
    void committedDirectoryExcludesAllOthers() {
        assertTrue(node(FIRST.stamp("a"), FIRST).accepts(FIRST.stamp("a")));
        assertFalse(node(FIRST.stamp("a"), FIRST).accepts(FIRST.stamp("b")));
    }
}
