package io.quorumlb.node.config;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.testing.GeneratedFile;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Generates docs/reference/node-yaml.md from the {@link ConfigurationField} table. */
class ConfigurationReferenceTest {
    private static String head() {
        String sections = ConfigurationValidator.REQUIRED_SECTIONS.stream()
                .map("`%s`"::formatted)
                .collect(Collectors.joining(", "));
        return """
            # node.yaml reference

            <!-- Generated from ConfigurationField by ConfigurationReferenceTest. Run 'make docs' to update it. -->

            A node reads one configuration file at startup, by default `/etc/quorumlb/node.yaml`. Restart the node after a change.
            Certificates, keys and tokens are reloaded without a restart. See [Configure a node](../configuration/node.md) for the
            steps, and [lbnode](lbnode.md) for `lbnode init` and `lbnode --check`.

            ## Conventions

            - The sections %s are required. Every other section may be omitted.
            - A *required* field is required if its section is present.
            - `[]` is a list entry. `*` is a name of your choice: %s.
            - The link `uplink` leads to clients. Every other link, and every entry of `segments`, is named after a segment.
              A node needs at least one segment. Without `links`, you create the bridge and its ports yourself.
            - A link is either `shared` with the host, or has a dedicated `physical` interface and `addresses`.
              `uplink.link` makes a shared link both uplink and segment.
            - Without `announce`, the node needs neither BIRD nor the watchdog, and serves only VIPs inside a segment's prefix.
            - Without `access`, the API listens on loopback only, without TLS or authentication.
            - Without `peers`, a node starts only if its address is a loopback address.
            - The ports must differ from each other and be the same on all nodes.
            - A list is a YAML list, or one string with spaces or commas between the values.
            - Unknown fields, duplicate keys, YAML aliases and a second YAML document are errors.

            ## Fields

            | Field | Type | Default | Limits | Meaning |
            |---|---|---|---|---|
            """.formatted(sections, ValueType.NAME.limits());
    }

    @Test
    void referenceIsCurrent() {
        GeneratedFile.assertCurrent(
                "docs/reference/node-yaml.md",
                head()
                        + ConfigurationField.all().stream()
                                .map(ConfigurationReferenceTest::row)
                                .collect(Collectors.joining())
                        + "\n## Example\n\n`lbnode init` writes this file for the first of three nodes:\n\n```yaml\n"
                        + example()
                        + "```\n");
    }

    @Test
    void examplesAreValid() throws ConfigurationException {
        for (ConfigurationField<?> field : ConfigurationField.all()) {
            assertDoesNotThrow(() -> field.type().parser().apply(field.example().replace("\"", "")), field.path());
        }
        assertEquals(
                new NodeId("n1"), ConfigurationFile.parse("example", example()).self());
    }

    private static String row(ConfigurationField<?> field) {
        String absent = switch (field.presence()) {
            case REQUIRED -> "required";
            case DEFAULT -> "`%s`".formatted(field.example());
            case OPTIONAL -> "none";
        };
        return "| `%s` | %s | %s | %s | %s |\n"
                .formatted(
                        field.path(), field.type().name(), absent, field.type().limits(), field.description());
    }

    private static String example() {
        var nodes = new TreeMap<NodeId, Ipv4Address>();
        for (int number = 1; number <= 3; number++) {
            nodes.put(new NodeId("n" + number), Ipv4Address.parse("172.30.0.1" + number));
        }
        return new ConfigurationTemplate(
                        new NodeId("n1"),
                        "lb",
                        nodes,
                        new TreeMap<>(Map.of(
                                "uplink", link("eno2", "192.0.2.11/24"), "servers", link("eno3", "10.20.0.11/24"))),
                        new TreeMap<>(Map.of(IpFamily.IPV4, IpAddress.parse("192.0.2.1"))),
                        Path.of("/etc/quorumlb/access"),
                        false)
                .text();
    }

    private static ConfigurationTemplate.Link link(String physical, String address) {
        return new ConfigurationTemplate.Link(physical, ValueParsers.interfaceAddresses(address));
    }
}
