package io.quorumlb.node.access;

import static io.quorumlb.node.api.ApiCalls.call;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import io.grpc.Status.Code;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ExportResponse;
import io.quorumlb.proto.v1.SetHealthMonitorResponse;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.WatchRequest;
import io.quorumlb.proto.v1.WatchResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Probe secrets reach neither viewers nor history, and their masks are never stored. */
@Tag("slow")
class ProbeSecretsTest {
    private static final String MONITOR =
            "monitor { type: MONITOR_TYPE_HTTP path: '/' interval_millis: 1000 timeout_millis: 50 rise: 1 fall: 1 headers { key: 'Host' value: 'shop.test' } headers { key: '%s' value: '%s' } }";

    private NodeWithRoles roles;
    private Channel viewer;
    private Channel operator;

    private static String monitor(String value) {
        return MONITOR.formatted("Authorization", value);
    }

    @BeforeEach
    void start(@TempDir Path directory) throws IOException, GeneralSecurityException {
        roles = new NodeWithRoles(directory);
        viewer = roles.as("viewer").getChannel();
        operator = roles.as("operator").getChannel();
        call(operator, "CreatePool", "pool { name: 'web' slots: 256 %s }".formatted(monitor("s3cret-old")));
        call(operator, "SetHealthMonitor", "pool: 'web' " + monitor("s3cret-new"));
        call(operator, "CreateSegment", "segment { name: 'p2' prefix: '10.20.0.0/24' }");
        call(operator, "CreateMember", "member { name: 'be1' pool: 'web' segment: 'p2' address: '10.20.0.2:80' }");
    }

    @AfterEach
    void close() {
        roles.close();
    }

    /** The history shows bytes in Base64. */
    private static boolean shows(String text, String value) {
        return text.contains(value)
                || text.contains(Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.US_ASCII)));
    }

    private static void assertMasked(Object response) {
        String text = response.toString();
        assertTrue(text.contains("<hidden>") && shows(text, "shop.test") && !shows(text, "s3cret"), text);
    }

    private String stored() {
        return ((ExportResponse) call(operator, "Export", ""))
                .getSite()
                .getPools(0)
                .getMonitor()
                .getHeadersOrThrow("Authorization");
    }

    private static String dialogue(String sent) {
        return "monitor { type: MONITOR_TYPE_TCP steps: 'send %s' steps: 'expect shop.test' }".formatted(sent);
    }

    @Test
    void sentStepsAreMaskedAndTheirMasksResolved() throws IOException {
        for (String sent : List.of("AUTH s3cret-old", "AUTH s3cret-new", "<hidden>")) {
            call(operator, "SetHealthMonitor", "pool: 'web' " + dialogue(sent));
        }
        NodeWithRoles.failed(
                Code.INVALID_ARGUMENT,
                () -> call(
                        operator,
                        "SetHealthMonitor",
                        "pool: 'web' " + dialogue("s3cret").replace("send", "sned")));
        NodeWithRoles.failed(
                Code.INVALID_ARGUMENT,
                () -> call(operator, "CreatePool", "pool { name: 'copy' %s }".formatted(dialogue("<hidden>"))));

        assertMaskedForViewersAndInHistory(6);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "type: MONITOR_TYPE_HTTP path: '/shop.test?token=s3cret-%s'",
                "type: MONITOR_TYPE_HTTP path: '/shop.test//me:s3cret-%s@host/'",
                "type: MONITOR_TYPE_UDP payload: 's3cret-%s' expect: 'shop.test %1$s'"
            })
    void queriesAndPayloadsAreMaskedAndTheirMasksResolved(String check) throws IOException {
        String monitor = "monitor { %s }".formatted(check);
        call(operator, "SetHealthMonitor", "pool: 'web' " + monitor.formatted("old"));
        var changed = (SetHealthMonitorResponse)
                call(operator, "SetHealthMonitor", "pool: 'web' " + monitor.formatted("new"));
        NodeWithRoles.failed(
                Code.INVALID_ARGUMENT,
                () -> call(
                        operator,
                        "SetHealthMonitor",
                        "pool: 'web' monitor { type: MONITOR_TYPE_HTTP path: 'http://me:s3cret@host/?s3cret' }"));

        Site stored = ((ExportResponse) call(operator, "Export", "")).getSite();
        Site masked = ((ExportResponse) call(viewer, "Export", "")).getSite();
        String given = masked.getPools(0).getMonitor().toString();
        call(operator, "Apply", "site { %s }".formatted(masked));
        call(operator, "SetHealthMonitor", "pool: 'web' monitor { %s }".formatted(given));
        call(
                operator,
                "UpdatePool",
                "pool { name: 'web' monitor { %s } } update_mask { paths: 'monitor' }".formatted(given));
        assertEquals(
                stored.getPools(0).getMonitor(),
                ((ExportResponse) call(operator, "Export", ""))
                        .getSite()
                        .getPools(0)
                        .getMonitor());
        NodeWithRoles.failed(
                Code.INVALID_ARGUMENT,
                () -> call(operator, "CreatePool", "pool { name: 'copy' monitor { %s } }".formatted(given)));

        assertMaskedForViewersAndInHistory(changed.getRevision());
    }

    @Test
    void viewersAndHistorySeeMasks() throws IOException {
        assertMaskedForViewersAndInHistory(2);
    }

    private void assertMaskedForViewersAndInHistory(long lastChange) throws IOException {
        Map<String, String> current = Map.of(
                "ListPools", "", "ListHealthMonitors", "", "Export", "", "ExplainMember", "pool: 'web' member: 'be1'");
        current.forEach((method, request) -> {
            assertMasked(call(viewer, method, request));
            assertTrue(call(operator, method, request).toString().contains("s3cret-new"), method);
        });
        Map<String, String> history = Map.of(
                "ListChanges", "after_index: 0",
                "ListRevisions", "",
                "DiffRevisions", "from_revision: 1",
                "ListAuditRecords", "",
                "Undo", "dry_run: true revision: " + lastChange,
                "Apply",
                        "dry_run: true site { pools { name: 'web' slots: 256 %s } }"
                                .formatted(MONITOR.formatted("X-Other", "guess")));
        for (Channel caller : List.of(viewer, operator)) {
            history.forEach((method, request) -> assertMasked(call(caller, method, request)));
        }
        Iterator<WatchResponse> watch = roles.as("viewer")
                .watch(WatchRequest.newBuilder().setAfterIndex(0).build());
        WatchResponse event = watch.next();
        while (event.getEventsList().stream().noneMatch(one -> one.hasPool())) {
            event = watch.next();
        }
        assertMasked(event);

        NodeWithRoles.failed(
                Code.INVALID_ARGUMENT,
                () -> call(
                        operator,
                        "SetHealthMonitor",
                        "pool: 'web' " + MONITOR.formatted("Authorization: s3cret", "x")));
        assertMasked(call(viewer, "ListAuditRecords", ""));
    }

    /** With a further header, the monitor differs in any case, but the changed fields could tell. */
    @ParameterizedTest
    @ValueSource(strings = {"", "headers { key: 'X-Other' value: 'x' }"})
    void dryRunOfAViewerConfirmsNoGuess(String more) throws IOException {
        UnaryOperator<String> apply = guess -> "dry_run: true site { pools { name: 'web' slots: 256 %s } }"
                .formatted(monitor(guess).replace("rise: 1", more + " rise: 1"));

        assertEquals(call(viewer, "Apply", apply.apply("wrong")), call(viewer, "Apply", apply.apply("s3cret-new")));
        assertNotEquals(
                call(operator, "Apply", apply.apply("wrong")), call(operator, "Apply", apply.apply("s3cret-new")));
    }

    @Test
    void aMaskKeepsTheStoredValue() throws IOException {
        var exported = ((ExportResponse) call(viewer, "Export", "")).getSite();
        assertMasked(exported);
        assertEquals(
                List.of(),
                roles.as("operator")
                        .apply(ApplyRequest.newBuilder().setSite(exported).build())
                        .getChangesList());
        call(operator, "SetHealthMonitor", "pool: 'web' " + monitor("<hidden>").replace("rise: 1", "rise: 2"));
        assertEquals("s3cret-new", stored());
        for (String method : List.of("CreatePool", "Apply")) {
            String pool = (method.equals("Apply") ? "site { pools { %s } }" : "pool { %s }")
                    .formatted("name: 'copy' slots: 256 " + monitor("<hidden> "));
            String message = NodeWithRoles.failed(Code.INVALID_ARGUMENT, () -> call(operator, method, pool))
                    .toString();
            assertTrue(message.contains("the value of Authorization is masked"), message);
        }
    }
}
