package io.quorumlb.client.manifest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.service.MonitorSecrets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MonitorSecretsTest {
    private static final String SECRET = "/?s3cret";

    private static HealthMonitor path(String path) {
        return HealthMonitor.newBuilder().setPath(path).build();
    }

    /** A new text field fails this test until it is masked, or listed here. */
    @Test
    void onlyTheListedFieldsArePublic() {
        HealthMonitor.Builder monitor = HealthMonitor.newBuilder().putHeaders("A", SECRET);
        for (FieldDescriptor field : HealthMonitor.getDescriptor().getFields()) {
            if (field.getType() == FieldDescriptor.Type.STRING) {
                monitor.setField(field, field.isRepeated() ? List.of(SECRET) : SECRET);
            } else if (field.getType() == FieldDescriptor.Type.BYTES) {
                monitor.setField(field, ByteString.copyFromUtf8(SECRET));
            }
        }
        HealthMonitor masked = MonitorSecrets.masked(monitor.build());
        assertEquals(
                "expect_status expect_body service tls_name tls_authority weight_header tls_client_certificate"
                        + " dns_name dns_type dns_expect",
                String.join(
                        " ",
                        masked.getAllFields().keySet().stream()
                                .filter(field -> masked.getField(field).equals(monitor.getField(field)))
                                .map(FieldDescriptor::getName)
                                .toList()));
        assertEquals(monitor.build(), MonitorSecrets.resolved(masked, monitor.build()));
    }

    @ParameterizedTest
    @CsvSource({
        "/health, /health",
        "/health?, /health?",
        "/a//b, /a//b",
        "/health?token=a?b, /health?<hidden>",
        "/health?user=a@b, /health?<hidden>",
        "/health;session=a?b, /health;<hidden>",
        "/health#a, /health#<hidden>",
        "/me:a;b@host/health, /<hidden>",
        "/to/http://me:a/b?c@host/, /to/http://<hidden>"
    })
    void pathIsMaskedFromItsFirstSecret(String path, String shown) {
        assertEquals(path(shown), MonitorSecrets.omitted(path(path)));
        assertEquals(path(shown), MonitorSecrets.omitted(path(shown)));
        assertEquals(path(path), MonitorSecrets.resolved(path(shown), path(path)));
    }

    @Test
    void maskKeepsTheQueryUnderAnotherPath() {
        assertEquals(path("/ready?a=b"), MonitorSecrets.resolved(path("/ready?<hidden> "), path("/health?a=b")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/health/<hidden>", "/health?token=<hidden>", "/health?<hidden>&a=b"})
    void maskElsewhereInThePathIsRejected(String path) {
        assertThrows(
                MonitorSecrets.UnresolvedMaskException.class,
                () -> MonitorSecrets.resolved(path(path), path("/health?token=s3cret")));
    }
}
