package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import io.grpc.StatusRuntimeException;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.DiffRevisionsRequest;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.SetMemberWeightRequest;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.UndoRequest;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Apply replaces the members whose host names have moved. */
@Tag("slow")
class MemberReplacementTest {
    private final StandaloneCluster cluster = new StandaloneCluster();

    MemberReplacementTest() throws IOException {
        // Only the field initializer throws.
    }

    @BeforeEach
    void createMembers() throws IOException, InterruptedException {
        var _ = cluster.apply(TextFormat.parse("""
                segments {name: 'p2' prefix: '10.20.0.0/24' gateways {node: 'n1' address: '10.20.0.241'}}
                segments {name: 'p3' prefix: '10.30.0.0/24' gateways {node: 'n1' address: '10.30.0.241'}}
                pools {name: 'web' forwarding: FORWARDING_NAT}
                pools {name: 'tls' follow: 'web' port: 443 forwarding: FORWARDING_NAT}
                members {name: 'a' pool: 'web' address: '10.20.0.2:80' weight: 7}
                members {name: 'b' pool: 'web' address: '10.20.0.3:80'}
                """, Site.class));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private ApplyResponse move(String a, String b, String... replaceable) {
        Member.Builder member = Member.newBuilder().setPool("web");
        return cluster.api()
                .apply(ApplyRequest.newBuilder()
                        .setSite(Site.newBuilder()
                                .addMembers(member.setName("a").setAddress(a).build())
                                .addMembers(member.setName("b").setAddress(b).build()))
                        .addAllReplaceableMembers(List.of(replaceable))
                        .build());
    }

    private List<Member> members() {
        return cluster.exported().getMembersList().stream()
                .sorted(Comparator.comparing(Member::getName))
                .toList();
    }

    private List<String> addresses() {
        return members().stream().map(Member::getAddress).toList();
    }

    private void undo(long revision) {
        var _ = cluster.api()
                .undo(UndoRequest.newBuilder().setRevision(revision).build());
    }

    @Test
    void replacementKeepsWeightAndDrainAndFindsItsSegment() {
        var _ = cluster.api()
                .drainMember(DrainMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("a")
                        .build());

        ApplyResponse response = move("10.30.0.2:80", "10.20.0.3:80", "web/a", "web/b");

        assertEquals(1, response.getChangesCount());
        assertTrue(
                response.getChanges(0).getDetailsList().toString().contains("10.20.0.2:80 -> 10.30.0.2:80"),
                response::toString);
        assertEquals(
                List.of(
                        "this manifest replaces web/a because of a new address; the old address gets no new connections"),
                response.getWarningsList());
        Member moved = members().getFirst();
        assertEquals(
                List.of("p3", 7, AdminState.ADMIN_STATE_DRAINED),
                List.of(moved.getSegment(), moved.getWeight(), moved.getAdmin()));
        String history = cluster.api()
                .diffRevisions(DiffRevisionsRequest.newBuilder()
                        .setFromRevision(response.getRevision() - 1)
                        .build())
                .toString();
        assertTrue(history.contains("10.30.0.2:80"), history);
        assertEquals(0, move("10.30.0.2:80", "10.20.0.3:80", "web/a").getChangesCount());
    }

    @Test
    void swapIsOneRevisionThatCanBeUndone() {
        long revision = move("10.20.0.3:80", "10.20.0.2:80", "web/a", "web/b").getRevision();
        assertEquals(List.of("10.20.0.3:80", "10.20.0.2:80"), addresses());

        undo(revision);

        assertEquals(List.of("10.20.0.2:80", "10.20.0.3:80"), addresses());
    }

    @Test
    void undoDoesNotDiscardALaterChangeOfTheNewMember() {
        long revision = move("10.20.0.9:80", "10.20.0.3:80", "web/a").getRevision();
        var _ = cluster.api()
                .setMemberWeight(SetMemberWeightRequest.newBuilder()
                        .setPool("web")
                        .setMember("a")
                        .setWeight(9)
                        .build());

        var error = assertThrows(StatusRuntimeException.class, () -> undo(revision));

        assertTrue(String.valueOf(error.getMessage()).contains("web/a has changed since"), error::toString);
    }

    @Test
    void changedAddressOfAnyOtherMemberIsRejected() {
        var error = assertThrows(StatusRuntimeException.class, () -> move("10.20.0.2:80", "10.20.0.9:80", "web/a"));

        assertTrue(String.valueOf(error.getMessage()).contains("address cannot change"), error::toString);
    }
}
