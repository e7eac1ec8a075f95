package io.quorumlb.lbctl.manifest;

import io.quorumlb.client.FieldError;
import io.quorumlb.client.manifest.ManifestException;
import io.quorumlb.client.manifest.ManifestPosition;
import io.quorumlb.client.manifest.ManifestReader;
import io.quorumlb.client.manifest.ManifestSource;
import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.object.ObjectPages;
import io.quorumlb.lbctl.output.ApplyView;
import io.quorumlb.lbctl.output.View;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.Rejection;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.net.ServiceNames;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.WriteOptions;
import io.quorumlb.service.ServiceObjects;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that select the files of a manifest. */
final class ManifestOption {
    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description =
                    "Manifest in YAML or JSON, a directory tree of them, or - for standard input. May be repeated;"
                            + " all documents are merged.")
    private List<String> options = new ArrayList<>();

    @Parameters(paramLabel = "FILE", arity = "0..*", description = "Same as --file.")
    private List<String> arguments = new ArrayList<>();

    @Option(
            names = "--exact",
            description = "Make each listed service exactly what the manifest says. Removed or changed members are"
                    + " drained once their replacements serve.")
    private boolean exact;

    /** Kept to locate the cluster's errors: standard input can be read only once. */
    private List<ManifestSource> sources = List.of();

    private List<String> names() {
        return Stream.concat(options.stream(), arguments.stream()).toList();
    }

    /** Returns the files and directories as the user gave them, for messages. */
    String name() {
        return names().stream()
                .map(name -> new InputFile("--file", name).name())
                .collect(Collectors.joining(", "));
    }

    /** Returns true if a file was specified. */
    boolean isSpecified() {
        return !names().isEmpty();
    }

    /**
     * Returns the request for the manifest, with its secrets and the addresses of its host names.
     *
     * @throws CommandFailure with the line number, if the manifest is invalid
     */
    ApplyRequest.Builder read(Session session) {
        return read(session, files -> ManifestReader.readRequest(files, () -> ObjectPages.nodeAddresses(session)));
    }

    /** Returns the request that a reader makes of the files. */
    ApplyRequest.Builder read(Session session, Function<List<ManifestSource>, ApplyRequest> reader) {
        sources = ManifestFiles.read(names(), session.environment());
        try {
            ApplyRequest.Builder request = reader.apply(sources).toBuilder();
            List<String> services = services(request.getSite());
            if (request.getSite().toBuilder().clearRevision().build().getSerializedSize() == 0) {
                session.report("warning: %s defines no objects".formatted(name()));
            } else if (exact && services.isEmpty()) {
                session.report("warning: --exact has no effect, because the manifest lists no service");
            }
            return exact ? request.addAllExactServices(services) : request.addAllComparedServices(services);
        } catch (ManifestException e) {
            throw new CommandFailure(ExitCode.USAGE, e.errors());
        }
    }

    /** Returns the pools that the manifest lists together with their service, or with a listener that is named after them. */
    private static List<String> services(Site site) {
        Set<String> served = new HashSet<>();
        ServiceObjects.byService(site).forEach((service, listeners) -> {
            String pool = listeners.getFirst().getPool();
            if (service.startsWith(pool + "-") || ServiceNames.isListenerOf(service, pool)) {
                served.add(pool);
            }
        });
        return site.getPoolsList().stream()
                .map(Pool::getName)
                .filter(served::contains)
                .toList();
    }

    /** Returns the extra default timeout for this manifest. The cluster's work grows with its size. */
    static Duration extraTime(Site site) {
        return Duration.ofMillis(5L * (site.getPoolsCount() + site.getMembersCount() + site.getListenersCount()));
    }

    /**
     * Returns the cluster's rejection with one line for each error, in the order of the file; other failures unchanged.
     */
    CommandFailure withLines(CommandFailure failure) {
        List<FieldError> errors = failure.rejection().map(Rejection::errors).orElse(List.of());
        return errors.isEmpty() || locate(errors).isEmpty()
                ? failure
                : new CommandFailure(failure.code(), describe("rejected: ", errors));
    }

    private Map<String, ManifestPosition> locate(List<FieldError> errors) {
        // Locating parses the files again.
        return errors.isEmpty()
                ? Map.of()
                : ManifestReader.locate(
                        sources, errors.stream().map(FieldError::field).toList());
    }

    /** Returns a line for each error, with its position if it has one, in the order of the files. */
    List<String> describe(String prefix, List<FieldError> errors) {
        Map<String, ManifestPosition> positions = locate(errors);
        Map<String, List<FieldError>> byField = errors.stream().collect(Collectors.groupingBy(FieldError::field));
        List<String> lines = new ArrayList<>();
        positions.forEach((field, position) -> byField.getOrDefault(field, List.of())
                .forEach(error -> lines.add(prefix + position + ": " + error.message())));
        errors.stream()
                .filter(error -> !positions.containsKey(error.field()))
                .forEach(error -> lines.add(prefix + error.message()));
        return lines;
    }

    /** Returns the failure for an exported file whose revision is no longer the current one. */
    CommandFailure staleFailure(Site site, long current) {
        return new CommandFailure(
                ExitCode.FAILURE,
                "rejected: %s was exported at revision %d but the configuration is at %d, so it could revert later changes; export again, or check 'lbctl diff -f %s' and apply with --expected-revision %d"
                        .formatted(name(), site.getRevision(), current, String.join(" -f ", names()), current));
    }

    /**
     * Reads the manifest for pruning.
     *
     * @throws CommandFailure also if it is empty, as it is after a failed export
     */
    ApplyRequest.Builder readToPrune(Session session, boolean emptyAllowed) {
        return toPrune(read(session), emptyAllowed);
    }

    /** Turns the request that was just read into one that prunes, as {@link #readToPrune} does. */
    ApplyRequest.Builder toPrune(ApplyRequest.Builder request, boolean emptyAllowed) {
        if (emptyAllowed) {
            return request.setPrune(true);
        }
        if (request.getSite().toBuilder().clearRevision().build().getSerializedSize() == 0) {
            throw new InputFile("--file", name())
                    .invalid(
                            "the manifest has no objects, so --prune would delete the whole configuration; add --allow-empty to confirm");
        }
        for (ManifestSource source : sources) {
            if (source.text().isBlank()) {
                throw new InputFile("--file", source.name())
                        .invalid(
                                "the file is empty, so --prune would delete what it had; remove it, or add --allow-empty");
            }
        }
        return request.setPrune(true);
    }

    /** Warns and returns true if apply will fail because the configuration has changed since the export. */
    boolean warnIfOlder(Site site, ApplyResponse planned, Session session) {
        long exportedRevision = site.getRevision();
        boolean older = exportedRevision != 0
                && planned.getChangesCount() > 0
                && exportedRevision != planned.getRevision()
                && hasChangedSince(exportedRevision, session);
        if (older) {
            session.report(
                    "%s was exported at revision %d but the configuration is at %d, so 'lbctl apply' will reject it; export again, or accept all changes above with --expected-revision %d"
                            .formatted(name(), exportedRevision, planned.getRevision(), planned.getRevision()));
        }
        return older;
    }

    /** Only a node can tell whether the later revisions count. */
    private static boolean hasChangedSince(long revision, Session session) {
        var nothing = ApplyRequest.newBuilder()
                .setSite(Site.getDefaultInstance())
                .setDryRun(true)
                .setOptions(WriteOptions.newBuilder().setExpectedRevision(revision))
                .build();
        try {
            var _ = session.queryQuietly(stub -> stub.apply(nothing));
            return false;
        } catch (CommandFailure _) {
            return true;
        }
    }

    /**
     * Returns the view of the result. It tells the user to update the file's revision, because the next apply would
     * otherwise be rejected.
     */
    View<ApplyResponse> resultView(Site site) {
        return (response, page) -> {
            ApplyView.DONE.show(response, page);
            if (!names().equals(List.of(InputFile.STANDARD_INPUT))
                    && site.getRevision() != 0
                    && response.getChangesCount() > 0) {
                page.line("before applying %s again, set 'revision: %d' in it (currently %d)"
                        .formatted(name(), response.getRevision(), site.getRevision()));
            }
        };
    }
}
