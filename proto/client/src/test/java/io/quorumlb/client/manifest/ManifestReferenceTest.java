package io.quorumlb.client.manifest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorumlb.client.QuorumlbClient;
import io.quorumlb.client.TestCluster;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ExportRequest;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.testing.GeneratedFile;
import java.io.IOException;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Generates the manifest reference, the JSON Schema and its descriptions from the .proto files. */
class ManifestReferenceTest {
    private static final String MINIMAL = """
            segments: [{name: s, prefix: 10.20.0.0/24}]
            pools: [{name: p}]
            members: [{name: m, pool: p, segment: s, address: "10.20.0.2:80"}]
            listeners: [{name: l, vip: 10.99.0.1, port: 80, pool: p}]
            loadBalancers: [{name: lb, vip: 10.99.0.2}]
            prefixLists: [{name: office}]
            """;

    private final ProtoComments comments = new ProtoComments(
            "quorumlb/v1/discovery.proto",
            "quorumlb/v1/model.proto",
            "quorumlb/v1/prefix_list.proto",
            "quorumlb/v1/site.proto",
            "quorumlb/v1/tunnel.proto");

    ManifestReferenceTest() throws IOException {}

    /** The defaults on the page are the ones that a cluster fills in. */
    @Test
    @Tag("slow")
    void pageIsCurrent() throws Exception {
        Site minimal = ManifestReader.read("minimal", MINIMAL);
        var cluster = new TestCluster(24700);
        try (QuorumlbClient client = cluster.only(1).build()) {
            var _ = client.control()
                    .apply(ApplyRequest.newBuilder().setSite(minimal).build());
            Site exported =
                    client.control().export(ExportRequest.getDefaultInstance()).getSite();
            // The dev cluster has a segment of its own, whose values are not defaults.
            var segments = exported.getSegmentsList().stream()
                    .filter(segment -> segment.getName().equals("s"))
                    .toList();
            Site.Builder builder = exported.toBuilder().clearSegments();
            Site stored = builder.addAllSegments(segments).build();
            GeneratedFile.assertCurrent("docs/reference/manifest.md", ManifestPage.render(comments, minimal, stored));
        } finally {
            cluster.stop();
        }
    }

    @Test
    void schemaIsCurrent() {
        SortedMap<String, String> descriptions = new TreeMap<>();
        collect(Site.getDescriptor(), descriptions);
        GeneratedFile.assertCurrent(
                "proto/client/src/main/resources/io/quorumlb/client/manifest/descriptions.txt",
                descriptions.entrySet().stream()
                        .map(entry -> entry.getKey() + " " + entry.getValue() + "\n")
                        .collect(Collectors.joining(
                                "", "# Generated from the comments in the .proto files; run 'make docs'.\n", "")));
        GeneratedFile.assertCurrent("docs/site.schema.json", ManifestSchema.write(descriptions));
    }

    private void collect(Descriptor message, SortedMap<String, String> descriptions) {
        for (FieldDescriptor field : message.getFields()) {
            if (!comments.describe(field).isEmpty()) {
                descriptions.put(field.getFullName(), comments.describe(field));
            }
            if (field.getType() == FieldDescriptor.Type.MESSAGE && !field.isMapField()) {
                collect(field.getMessageType(), descriptions);
            }
        }
    }

    /** A new field needs no code in the reader or the writer. */
    @Test
    void everyFieldSurvivesWritingAndReading() {
        Message full = filled(Site.newBuilder());
        assertEquals(full, ManifestReader.read("full", ManifestWriter.write(full)));
    }

    private static Message filled(Message.Builder message) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            Object value = switch (field.getJavaType()) {
                case MESSAGE -> filled(message.newBuilderForField(field));
                case ENUM -> field.getEnumType().getValues().getLast();
                case INT -> field.getNumber();
                case LONG -> 1L << 40;
                case BOOLEAN -> true;
                case STRING -> field.getName();
                case BYTE_STRING -> ByteString.copyFromUtf8(field.getName());
                case FLOAT, DOUBLE ->
                    throw new AssertionError(field.getFullName() + ": manifests have no floating-point values");
            };
            if (field.isRepeated()) {
                message.addRepeatedField(field, value);
            } else {
                message.setField(field, value);
            }
        }
        return message.build();
    }
}
