package io.quorumlb.consensus.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.command.Outcome.Rejected;
import io.quorumlb.consensus.machine.command.RejectionDetail;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.proto.v1.Refused;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A follower learns a rejection's detail from its leader. */
class RejectionDetailCodecTest {
    private static final List<Rejected> REJECTIONS = List.of(
            Rejections.notFound("pool.name", ObjectRef.pool("web")),
            Rejections.notFound("member.name", ObjectRef.member("web", "be1")),
            Rejections.notFound("prefix_list.name", ObjectRef.prefixList("office")),
            Rejections.exists("load_balancer.name", ObjectRef.loadBalancer("shop")),
            Rejections.taken("load_balancer.vip", "VIP fd00::1", ObjectRef.loadBalancer("shop")),
            ObjectRef.listener("second")
                    .qualify(Rejections.taken("listener.vip", "10.99.0.10 tcp 80", ObjectRef.listener("www"))),
            new Rejected(
                            Cause.IN_USE,
                            "member.pool",
                            "pool 'tls' follows 'web' and mirrors its members: use 'lbctl member set web/be1'")
                    .withDetail(new RejectionDetail.Linked("web")),
            Rejections.limit("pool.slots", "too many slots"));

    @Test
    void detailDoesNotDependOnTheMessage() {
        for (Rejected rejection : REJECTIONS) {
            Refused reworded = OutcomeCodec.toWire(rejection).toBuilder()
                    .setMessage("reworded")
                    .build();
            assertEquals(rejection.detail(), OutcomeCodec.fromWire(reworded).detail());
        }
    }

    @Test
    void kindOfALaterReleaseIsIgnored() {
        Refused later = OutcomeCodec.toWire(REJECTIONS.getFirst()).toBuilder()
                .putDetails("kind", "route")
                .build();
        assertEquals(Optional.empty(), OutcomeCodec.fromWire(later).detail());
    }
}
