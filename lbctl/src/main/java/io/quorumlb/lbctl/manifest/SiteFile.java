package io.quorumlb.lbctl.manifest;

import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.file.SiteReader;
import io.quorumlb.lbctl.output.ApplyView;
import io.quorumlb.lbctl.output.View;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.FieldError;
import io.quorumlb.lbctl.run.Rejection;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.Site;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The option that names a file with a site. */
final class SiteFile {
    private static final int BYTES_MAX = 8 << 20;

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "Site as YAML or JSON; several documents are taken together. - reads standard input.")
    private String option = "";

    @Parameters(paramLabel = "FILE", arity = "0..1", description = "The same.")
    private String word = "";

    /** Kept to locate the cluster's errors: standard input can be read only once. */
    private String text = "";

    private String file() {
        if (!option.isEmpty() && !word.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "--file: '%s' beside '%s'; give one file".formatted(option, word));
        }
        return option.isEmpty() ? word : option;
    }

    /** Returns true if a file is named. */
    boolean named() {
        return !file().isEmpty();
    }

    /**
     * Returns what the file asks for.
     *
     * @throws CommandFailure if it cannot be read, naming the line
     */
    Site read() {
        text = input().text(BYTES_MAX);
        return SiteReader.read(input().name(), text);
    }

    /** Returns the default time that a request with this site gets beyond the usual: the cluster's work grows with it. */
    static Duration extraTime(Site site) {
        return Duration.ofMillis(5L * (site.getPoolsCount() + site.getMembersCount() + site.getListenersCount()));
    }

    /** Returns the cluster's rejection with one line for each error, in the order of the file; other failures unchanged. */
    CommandFailure withLines(CommandFailure failure) {
        List<FieldError> errors = failure.rejection().map(Rejection::errors).orElse(List.of());
        Map<String, Integer> lines = errors.isEmpty()
                ? Map.of()
                : SiteReader.locate(text, errors.stream().map(FieldError::field).toList());
        if (lines.isEmpty()) {
            return failure;
        }
        return new CommandFailure(
                failure.code(),
                errors.stream()
                        .sorted(Comparator.comparingInt(error -> lines.getOrDefault(error.field(), Integer.MAX_VALUE)))
                        .map(error -> lines.containsKey(error.field())
                                ? "refused: %s:%d: %s"
                                        .formatted(input().name(), lines.get(error.field()), error.message())
                                : "refused: " + error.message())
                        .toList());
    }

    /** Returns the failure for an exported file whose revision is no longer the current one. */
    CommandFailure stale(Site site, long current) {
        return new CommandFailure(
                ExitCode.NO,
                "refused: %s was exported at revision %d, the configuration is at %d, so it could revert later changes; export again, or check 'lbctl diff -f %s' and apply with --expected-revision %d"
                        .formatted(input().name(), site.getRevision(), current, file(), current));
    }

    /**
     * Returns what the file asks for, to delete what it does not have.
     *
     * @throws CommandFailure also if it has nothing: that is what a failed export leaves behind
     */
    Site readToPrune(boolean emptyAllowed) {
        Site site = read();
        if (!emptyAllowed && site.toBuilder().clearRevision().build().getSerializedSize() == 0) {
            throw input().unfit(
                            "it has no objects, so --prune would delete the whole configuration: add --allow-empty if that is wanted");
        }
        return site;
    }

    /** Says it before 'apply' refuses: others have changed the configuration since the file was exported. */
    void warnIfOlder(Site site, ApplyResponse planned, Session session) {
        long madeFrom = site.getRevision();
        if (madeFrom != 0 && planned.getChangesCount() > 0 && madeFrom != planned.getRevision()) {
            session.say(
                    "%s was made from revision %d, the configuration is at %d: 'lbctl apply' refuses it; export again, or if all of the above is wanted: --expected-revision %d"
                            .formatted(file(), madeFrom, planned.getRevision(), planned.getRevision()));
        }
    }

    /** Returns what is shown once the site is applied: who changes the file again would be refused for the revision it says. */
    View<ApplyResponse> applied(Site site) {
        return (response, page) -> {
            ApplyView.DONE.show(response, page);
            if (!file().equals(InputFile.STANDARD_INPUT) && site.getRevision() != 0 && response.getChangesCount() > 0) {
                page.line("to go on with %s, write 'revision: %d' there in place of %d"
                        .formatted(file(), response.getRevision(), site.getRevision()));
            }
        };
    }

    private InputFile input() {
        if (!named()) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--file is missing: name the file with the site, or - for standard input");
        }
        return new InputFile("--file", file());
    }
}
