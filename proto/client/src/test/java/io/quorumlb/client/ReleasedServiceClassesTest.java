package io.quorumlb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlb.client.manifest.ServiceDefinition;
import io.quorumlb.client.manifest.ServiceException;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Pool;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Programs written for release 1.0.0 use these classes, although quorumlb itself no longer does. */
class ReleasedServiceClassesTest {
    private static ServiceDefinition service(String member) {
        return new ServiceDefinition(
                Listener.newBuilder()
                        .setName("web")
                        .setVip("192.0.2.50")
                        .setPort(80)
                        .build(),
                List.of(),
                Pool.getDefaultInstance(),
                List.of(ServiceDefinition.member(member)));
    }

    @Test
    void definitionExpandsOrNamesItsWrongPart() {
        assertEquals(
                "192.0.2.21:80", service("a=192.0.2.21").expand().getMembers(0).getAddress());
        assertEquals(
                ServiceException.Part.MEMBER,
                assertThrows(ServiceException.class, service("2001:db8::21")::expand)
                        .part());
    }
}
