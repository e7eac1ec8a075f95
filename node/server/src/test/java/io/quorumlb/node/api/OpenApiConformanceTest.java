package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.http.HttpEndpoint;
import io.quorumlb.node.json.HostNames;
import io.quorumlb.node.json.JsonGateway;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A node's JSON port behaves as the OpenAPI document describes. */
@Tag("slow")
class OpenApiConformanceTest {
    private static final String SERVICE = "/quorumlb.v1.ControlService/";
    private static final String BE1 = "'pool': 'web', 'member': 'be1'";

    /** Requests that succeed with a non-trivial response. Other RPCs get an empty request. */
    private static final Map<String, String> REQUESTS = Map.ofEntries(
            Map.entry("Apply", "'dryRun': true, 'prune': true"),
            Map.entry("ChangeMembers", "'selector': {'hosts': ['10.20.0.2']}, 'drain': {}, 'dryRun': true"),
            Map.entry("CreateSegment", "'segment': {'name': 'p3', 'prefix': '10.30.0.0/24', 'labels': {'a': 'b'}}"),
            Map.entry("DeleteCascade", "'kind': 'OBJECT_KIND_POOL', 'name': 'web', 'dryRun': true"),
            Map.entry(
                    "CreateService",
                    "'service': {'name': 'mail', 'vip': '10.99.0.77:25,587', 'pool': {'forwarding': 'FORWARDING_NAT', 'onFailure': 'ON_FAILURE_RESET'}}"),
            Map.entry("DeleteService", "'name': 'mail'"),
            Map.entry("DiffGenerations", "'pool': 'web', 'from': '1'"),
            Map.entry("ExplainMember", BE1),
            Map.entry("GetNodeMaintenance", "'node': 'n1'"),
            Map.entry("GetPoolPlan", "'pool': 'web'"),
            Map.entry("GetPoolSlots", "'pool': 'web'"),
            Map.entry("HoldMember", BE1 + ", 'heldAs': 'HELD_AS_UP', 'durationMillis': '600000'"),
            Map.entry("ListChanges", "'afterIndex': '1'"),
            Map.entry("ListGenerations", "'pool': 'web'"),
            Map.entry("UpgradePool", "'pool': 'web', 'slots': 512, 'dryRun': true"),
            Map.entry("WaitForGeneration", "'pool': 'web', 'generation': '1', 'timeoutMillis': 1"));

    private final OpenApiValidator validator = new OpenApiValidator();

    @AutoClose
    private final StandaloneCluster cluster = StandaloneCluster.serving();

    @AutoClose
    private final HttpEndpoint json = HttpEndpoint.start(
            new TreeSet<>(List.of(Ipv4Address.parse("127.0.0.1"))),
            0,
            new JsonGateway(
                    cluster.node.control.bindService(),
                    new HostNames(new TreeSet<>(), HostNames.UnknownNames.REJECTED)));

    @AutoClose
    private final HttpClient client = HttpClient.newHttpClient();

    OpenApiConformanceTest() throws IOException, InterruptedException {
        // Only the field initializers throw.
    }

    private HttpResponse<String> post(String path, String type, String body) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + json.listening().getFirst().getPort() + path);
        HttpResponse<String> response = client.send(
                HttpRequest.newBuilder(uri)
                        .header("Content-Type", type)
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        validator.assertValid(response);
        return response;
    }

    @Test
    void everyRpcRespondsAsDocumented() throws Exception {
        for (var method : OpenApiDocument.unaryMethods()) {
            String path = OpenApiDocument.path(method);
            String body =
                    "{%s}".formatted(REQUESTS.getOrDefault(method.getName(), "").replace('\'', '"'));
            validator.assertValidRequest(path, body);
            HttpResponse<String> response = post(path, "application/json", body);
            assertFalse(response.body().contains("UNIMPLEMENTED"), response.body());
            // The cluster has no source NAT pool, and so no connections to list.
            boolean lists =
                    method.getName().startsWith("List") && !method.getName().equals("ListClientConnections");
            if (REQUESTS.containsKey(method.getName()) || lists) {
                assertEquals(200, response.statusCode(), path + " " + response.body());
            }
        }
    }

    @Test
    void errorsAreAsDocumented() throws Exception {
        String segment = "{\"segment\": {\"name\": \"p2\", \"prefix\": \"10.20.0.0/24\"}}";
        assertEquals(
                409,
                post(SERVICE + "CreateSegment", "application/json", segment).statusCode());
        assertEquals(
                404,
                post(SERVICE + "ListPools", "application/json", "{\"name\": \"x\"}")
                        .statusCode());
        assertEquals(400, post(SERVICE + "ListPools", "application/json", "{").statusCode());
        assertEquals(415, post(SERVICE + "ListPools", "text/plain", "{}").statusCode());
    }

    @Test
    void validatorRejectsWrongTypesAndUndocumentedFields() {
        JsonNode response = validator.operation(SERVICE + "DrainMember").requiredAt("/responses/200");
        assertEquals(List.of(), validator.errors(response, "{\"revision\": \"1\"}"));
        assertEquals(1, validator.errors(response, "{\"revision\": 1}").size());
        assertEquals(1, validator.errors(response, "{\"other\": 1}").size());
    }
}
