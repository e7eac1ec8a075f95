package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.testing.GeneratedFile;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps the generated RPC reference and OpenAPI document current. */
class ApiReferenceTest {
    private final ApiSchema schema = new ApiSchema();

    @Test
    void rpcReferenceIsCurrent() {
        GeneratedFile.assertCurrent("docs/reference/rpc.md", RpcReference.generate(schema));
    }

    @Test
    void openApiDocumentIsCurrent() throws IOException {
        GeneratedFile.assertCurrent(
                OpenApiValidator.DOCUMENT, OpenApiDocument.generate(schema).toPrettyString() + "\n");
    }

    @Test
    void everyRpcIsDescribed() {
        assertEquals(
                List.of(),
                Stream.of(ApiSchema.CONTROL, ApiSchema.DEV)
                        .flatMap(service -> service.getMethods().stream())
                        .filter(method -> schema.describe(method).isEmpty())
                        .map(method -> method.getName())
                        .toList());
    }
}
