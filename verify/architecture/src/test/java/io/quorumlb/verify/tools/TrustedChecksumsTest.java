package io.quorumlb.verify.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.verify.tools.Checkout.Result;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Maven verifies nothing, without a warning, if it expects the recorded checksums in another file. */
@Tag("slow")
class TrustedChecksumsTest {
    private static final String CHECKSUMS = ".mvn/checksums/checksums.sha256";
    private static final String WRONG = "0".repeat(64);

    @Test
    void wrongChecksumFailsTheBuild(@TempDir Path root) throws Exception {
        Checkout checkout = new Checkout(root)
                .with("mvnw", "pom.xml", CHECKSUMS)
                .with(".mvn/find-jdk", ".mvn/maven.config", ".mvn/wrapper/maven-wrapper.properties");
        Result recorded = checkout.run("./mvnw -B -N validate");
        assertEquals(0, recorded.status(), recorded::output);

        Result altered = checkout.run("sed -i '/enforcer-rules.*jar$/s/^[0-9a-f]*/%s/' %s && ./mvnw -B -N validate"
                .formatted(WRONG, CHECKSUMS));

        assertEquals(1, altered.status(), altered::output);
        assertTrue(altered.output().contains(WRONG), altered::output);
    }
}
