package io.quorumlb.kube.balancer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.MissingProof;
import io.quorumlb.proto.v1.WaitForGenerationResponse;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class VerificationRuleTest {
    private static WaitForGenerationResponse.Builder missingN3(boolean ownsVip) {
        return WaitForGenerationResponse.newBuilder()
                .addProvenBy("n1")
                .addProvenBy("n2")
                .addMissing(MissingProof.newBuilder().setNode("n3").setOwnsVip(ownsVip));
    }

    @Test
    void majoritySufficesOnlyIfItIncludesTheOwnerOfTheVip() {
        assertEquals(
                Optional.empty(), BalancerApi.problem("web", missingN3(false).build()));
        assertTrue(BalancerApi.problem("web", missingN3(true).build())
                .orElseThrow()
                .startsWith("node n3 owns the VIP"));
    }
}
