package io.quorumlb.node.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.node.api.OpenApiValidator;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Authentication on the JSON port behaves as the OpenAPI document describes. */
@Tag("slow")
class OpenApiAccessTest {
    @Test
    void bearerTokenAndItsErrorsAreAsDocumented(@TempDir Path directory) throws Exception {
        var validator = new OpenApiValidator();
        String[] viewer = {"Authorization", "Bearer " + NodeWithRoles.TOKEN};
        try (var node = new NodeWithRoles(directory)) {
            var responses = List.of(
                    node.post("ListPools", "{}", viewer),
                    node.post("ListPools", "{}"),
                    node.post("ChangeMembers", "{}", viewer),
                    node.post("DeleteCascade", "{}", viewer));
            assertEquals(
                    List.of(200, 401, 403, 403),
                    responses.stream().map(HttpResponse::statusCode).toList());
            responses.forEach(validator::assertValid);
        }
    }
}
