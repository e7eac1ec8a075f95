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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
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
    private final SecretReader secrets;
    private final MessageReader messages;
    private final ServiceReader services;
    private final Site.Builder site = Site.newBuilder();

    private ManifestReader() {
        this.errors = new ManifestErrors();
        this.objects = new ObjectLines(errors);
        this.secrets = new SecretReader(errors);
        this.messages = new MessageReader(errors, objects, secrets);
        this.services = new ServiceReader(errors, objects, messages);
    }

    private ManifestReader parse(String name, String text) {
        YamlDocuments.parse(
                text,
                errors.addFile(name, text),
                this::document,
                problem -> errors.add(problem.line(), "", problem.message()));
        return this;
    }

    private static ManifestReader parseOffline(List<ManifestSource> sources) {
        var reader = new ManifestReader();
        reader.secrets.useStandIn();
        sources.forEach(source -> reader.parse(source.name(), source.text()));
        return reader;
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
        var reader = new ManifestReader().parse(name, text);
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
        return readRequest(List.of(new ManifestSource(name, text, environment)), nodes);
    }

    /**
     * Returns one request for the objects of several files. Each file's secrets come from its own environment, and all
     * host names from the first one's resolver.
     *
     * @param sources at least one, with distinct names
     * @throws ManifestException listing every error with its file and line
     */
    public static ApplyRequest readRequest(List<ManifestSource> sources, Supplier<NodeAddresses> nodes) {
        var reader = new ManifestReader();
        for (ManifestSource source : sources) {
            reader.secrets.readFrom(source.environment());
            var _ = reader.parse(source.name(), source.text());
        }
        ManifestEnvironment environment = sources.getFirst().environment();
        Site written = reader.site.build();
        Site site = new HostNames(environment.resolver(), nodes).resolve(written, (member, reason) -> {
            String path = ObjectLines.path(member) + ".address";
            reader.errors.add(reader.objects.find(path).orElse(1), path, reason);
            reader.errors.throwIfFull();
        });
        return reader.request(site);
    }

    /**
     * Returns the request without using the files' environments, for a check that must not be sent to a cluster. Secrets
     * get a stand-in, and the replaceable members keep their host names.
     *
     * @throws ManifestException listing every error with its file and line
     */
    public static ApplyRequest readOffline(List<ManifestSource> sources) {
        ManifestReader reader = parseOffline(sources);
        return reader.request(reader.site.build());
    }

    private ApplyRequest request(Site resolved) {
        errors.throwIfAny();
        return services.request()
                .setSite(resolved)
                .addAllReplaceableMembers(HostNames.namedMembers(site.build()))
                .build();
    }

    /**
     * Returns the line of each field in a valid manifest. A field that is not written gets the line of the closest
     * enclosing value. Paths of objects that the manifest does not contain are omitted.
     *
     * @param paths field paths as in the API's errors, for example {@code members[web/be1].address}
     */
    public static Map<String, Integer> locate(String text, Collection<String> paths) {
        var reader = new ManifestReader().parse("", text);
        Map<String, Integer> lines = new HashMap<>();
        paths.forEach(path -> reader.objects.find(path).ifPresent(line -> lines.put(path, line)));
        return Map.copyOf(lines);
    }

    /** Locates fields in several files, as {@link #locate(String, Collection)} does in one. The result is in file order. */
    public static SequencedMap<String, ManifestPosition> locate(
            List<ManifestSource> sources, Collection<String> paths) {
        ManifestReader reader = parseOffline(sources);
        SequencedMap<String, ManifestPosition> positions = new LinkedHashMap<>();
        paths.stream()
                .flatMap(path -> reader.objects.find(path).map(line -> Map.entry(path, line)).stream())
                .sorted(Map.Entry.comparingByValue())
                .forEach(found -> positions.put(found.getKey(), reader.errors.position(found.getValue())));
        return positions;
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
