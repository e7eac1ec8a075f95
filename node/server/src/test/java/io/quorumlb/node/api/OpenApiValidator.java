package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Checks HTTP messages against the committed OpenAPI document. */
public final class OpenApiValidator {
    static final String DOCUMENT = "docs/reference/openapi.json";

    private final SchemaRegistry registry = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
    private final JsonNode document;

    public OpenApiValidator() throws IOException {
        // The document allows unknown properties, for newer servers. This server must send only documented ones.
        String text = Files.readString(Repository.path(DOCUMENT)).replace("#/components/schemas/", "#/$defs/");
        document = JsonMapper.shared().readTree(text);
        document.at("/components/schemas").forEach(schema -> {
            if (schema.has("properties")) {
                ((ObjectNode) schema).put("additionalProperties", false);
            }
        });
    }

    /** Fails unless the body is a valid request for the path. */
    void assertValidRequest(String path, String body) {
        assertEquals(List.of(), errors(operation(path).required("requestBody"), body), path);
    }

    /** Fails unless the document describes the response's status, headers and body. */
    public void assertValid(HttpResponse<String> response) {
        String path = response.uri().getPath();
        JsonNode responses = operation(path).required("responses");
        String status = Integer.toString(response.statusCode());
        JsonNode described = responses.required(responses.has(status) ? status : status.charAt(0) + "XX");
        if (described.has("$ref")) {
            described = document.at(described.get("$ref").asString().substring(1));
        }
        assertEquals(Optional.of("application/json"), response.headers().firstValue("Content-Type"), path);
        described
                .path("headers")
                .propertyNames()
                .forEach(name -> assertTrue(response.headers().firstValue(name).isPresent(), name));
        assertEquals(List.of(), errors(described, response.body()), path + " " + response.body());
    }

    /** Returns the ways in which a body violates the schema of a request body or response. */
    List<String> errors(JsonNode described, String body) {
        var schema = (ObjectNode)
                described.requiredAt("/content/application~1json/schema").deepCopy();
        schema.set("$defs", document.at("/components/schemas"));
        return registry.getSchema(schema).validate(body, InputFormat.JSON).stream()
                .map(Object::toString)
                .toList();
    }

    JsonNode operation(String path) {
        return document.required("paths").required(path).required("post");
    }
}
