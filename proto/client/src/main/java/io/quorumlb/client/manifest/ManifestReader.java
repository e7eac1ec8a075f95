package io.quorumlb.client.manifest;

import io.quorumlb.client.manifest.YamlNode.Mapping;
import io.quorumlb.client.manifest.YamlNode.Scalar;
import io.quorumlb.client.manifest.YamlNode.Sequence;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.service.NodeAddresses;
import io.quorumlb.text.TextFile;
import io.quorumlb.text.UnreadableFileException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads a manifest: the proto3 JSON form of a {@link Site} written as YAML, with anchors, merge keys and command-line
 * spellings ({@link ManifestKey}). It expands {@code services} into ordinary objects. The reader checks names and types; the cluster validates the values and fills in the
 * defaults.
 */
public final class ManifestReader {
    private static final int FILE_BYTES_MAX = 8 << 20;

    private final ManifestErrors errors;
    private final ObjectLines objects;
    private final MessageReader messages;
    private final ServiceReader services;
    private final Site.Builder site = Site.newBuilder();

    private ManifestReader(String name, String text, Optional<ManifestEnvironment> environment) {
        this.errors = new ManifestErrors(name, text);
        this.objects = new ObjectLines(errors);
        this.messages = new MessageReader(errors, objects, new SecretReader(errors, environment));
        this.services = new ServiceReader(errors, objects, messages);
        YamlDocuments.parse(text, this::document, problem -> errors.add(problem.line(), "", problem.message()));
    }

    /**
     * Returns the objects of all documents in a UTF-8 or UTF-16 file of at most 8 MiB. Like lbctl, it reads the files
     * and variables that the manifest names, and resolves its host names.
     *
     * @throws ManifestException listing every error with its line
     */
    public static Site read(Path file) throws IOException {
        try {
            return read(
                    file.toString(),
                    TextFile.decodeLoosely(TextFile.bytes(file, FILE_BYTES_MAX)),
                    ManifestEnvironment.of(file, System.getenv()));
        } catch (UnreadableFileException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }

    /**
     * Returns the objects of all documents in a text, which need not be trusted: a reference to a secret is an error,
     * and host names are not resolved.
     *
     * @param name the name of the text, for error messages
     * @throws ManifestException listing every error with its line
     */
    public static Site read(String name, String text) {
        var reader = new ManifestReader(name, text, Optional.empty());
        reader.errors.throwIfAny();
        return reader.site.build();
    }

    /**
     * Returns the objects of all documents in a text, with its secrets and host names resolved.
     *
     * @param name the name of the text, for error messages
     * @throws ManifestException listing every error with its line
     */
    public static Site read(String name, String text, ManifestEnvironment environment) {
        return readRequest(name, text, environment).getSite();
    }

    /**
     * Returns the request that applies a text as lbctl does: it also replaces the members whose host names have moved.
     *
     * @param name the name of the text, for error messages
     * @throws ManifestException listing every error with its line
     */
    public static ApplyRequest readRequest(String name, String text, ManifestEnvironment environment) {
        return readRequest(name, text, environment, () -> NodeAddresses.NONE);
    }

    /** Returns the request for a text whose members may also name nodes. */
    public static ApplyRequest readRequest(
            String name, String text, ManifestEnvironment environment, Supplier<NodeAddresses> nodes) {
        var reader = new ManifestReader(name, text, Optional.of(environment));
        Site written = reader.site.build();
        Site site = new HostNames(environment.resolver(), nodes).resolve(written, (member, reason) -> {
            String path = ObjectLines.path(member) + ".address";
            reader.errors.add(reader.objects.find(path).orElse(1), path, reason);
            reader.errors.throwIfFull();
        });
        reader.errors.throwIfAny();
        return reader.services
                .request()
                .setSite(site)
                .addAllReplaceableMembers(HostNames.namedMembers(written))
                .build();
    }

    /**
     * Returns the line of each field in a valid manifest. A field that is not written gets the line of the closest
     * enclosing value. Paths of objects that the manifest does not contain are omitted.
     *
     * @param paths field paths as in the API's errors, for example {@code members[web/be1].address}
     */
    public static Map<String, Integer> locate(String text, Collection<String> paths) {
        var reader = new ManifestReader("", text, Optional.empty());
        Map<String, Integer> lines = new HashMap<>();
        paths.forEach(path -> reader.objects.find(path).ifPresent(line -> lines.put(path, line)));
        return Map.copyOf(lines);
    }

    private void document(YamlNode root) {
        String expected = " is not a manifest: expected services, or segments, pools, members and listeners";
        switch (root) {
            case Mapping mapping -> {
                long earlier = site.getRevision();
                List<MessageReader.Entry> entries = messages.entries(mapping, "");
                Map<String, Integer> lines = messages.fields(
                        site, entries.stream().filter(ManifestReader::isField).toList(), "");
                messages.entry(entries, ServiceKeys.SERVICES, "")
                        .ifPresent(entry -> services.read(entry.value(), site));
                if (earlier != 0 && earlier != site.getRevision()) {
                    errors.add(
                            lines.getOrDefault("revision", root.line()),
                            "revision",
                            "%d contradicts revision %d of an earlier document: export both again, or keep only one of these lines"
                                    .formatted(site.getRevision(), earlier));
                }
            }
            case Sequence _ -> errors.add(root.line(), "", "a list" + expected);
            case Scalar scalar -> {
                if (!scalar.isNull()) {
                    errors.add(root.line(), "", "'" + scalar.value() + "'" + expected);
                }
            }
        }
    }

    private static boolean isField(MessageReader.Entry entry) {
        String key = entry.key().value();
        return !key.startsWith(ManifestKey.EXTENSION_PREFIX) && !key.equals(ServiceKeys.SERVICES);
    }
}
