package io.quorumlb.verify.arch;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.feature.Feature;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that {@link Feature} alone gives feature levels a meaning, and that the {@code .proto} files agree with it. */
class FeatureTest {
    private static final String CHECKED = "(.*/src/main|verify/(simulation|storm)/src/test)/java/.*\\.java";
    private static final Pattern REPLAY_AND_RESTORE =
            Pattern.compile(".*/consensus/(machine/.*|raft/ClusterBootstrap\\.java)");
    private static final Pattern EXEMPT = Pattern.compile(".*/(feature/Feature|model/FeatureLevel)\\.java");

    private static final String OPERATOR = "\\s*(?:[<>]=?|[=!]=)\\s*";

    /** A number, a constant, or the level of a feature. */
    private static final String FIXED = "(?:\\d+|(?:\\w+\\.)*[A-Z][A-Z_\\d]+(?:\\.level\\(\\))?)(?!\\w)";

    private static final Pattern CONSTANT =
            Pattern.compile("\\b(?:int|long) (?:\\w+_)?(?:SINCE|LEVEL)(?:_\\w+)?\\s*=\\s*(?:\\d|Feature\\.)");
    private static final Pattern COMPARISON = comparison("\\w*[fF]eatureLevel(?:\\(\\))?");

    /** In a file that handles feature levels, a plain {@code level} is one too. */
    private static final Pattern SHORT_COMPARISON = comparison("\\blevel(?:\\(\\))?");

    private static final Pattern MARK = Pattern.compile("\\((?:wide_|value_)?since\\) = (\\d+)");

    private static Pattern comparison(String level) {
        return Pattern.compile(level + OPERATOR + FIXED + "|(?<![\\w.])" + FIXED + OPERATOR + "[\\w.()]*" + level);
    }

    private static List<Path> protoFiles() throws IOException {
        try (Stream<Path> files = Files.list(Repository.path("proto/src/main/proto/quorumlb/v1"))) {
            return files.toList();
        }
    }

    private static List<String> violations(String source) {
        boolean handlesLevels = source.contains("eatureLevel") || source.contains("io.quorumlb.feature");
        return Stream.concat(
                        Stream.of(CONSTANT),
                        handlesLevels ? Stream.of(COMPARISON, SHORT_COMPARISON) : Stream.<Pattern>empty())
                .flatMap(pattern -> pattern.matcher(source).results())
                .map(MatchResult::group)
                .toList();
    }

    @Test
    void codeAsksForFeaturesByName() throws IOException {
        List<String> found = new ArrayList<>();
        for (Path file : SourceFiles.matching(CHECKED)) {
            String name = Repository.ROOT.relativize(file).toString();
            if (!EXEMPT.matcher(name).matches()) {
                violations(Files.readString(file)).forEach(hit -> found.add(name + ": " + hit));
            }
        }
        assertEquals("", String.join("\n", found), "add a Feature, and use ClusterState.supports or isEnabledAt");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | state.featureLevel() >= 2
            true  | featureLevel == 0
            true  | snapshot.getFeatureLevel() < PACKED
            true  | state.featureLevel() >= FairShare.FIRST
            true  | state.featureLevel() < Feature.WITNESSES.level()
            true  | 3 <= step.log().cluster().featureLevel()
            true  | int level = state.featureLevel(); return level > 0;
            true  | static final int GROUPS_SINCE = 3;
            true  | static final int LEVEL = Feature.WITNESSES.level();
            true  | static final int FEATURE_LEVEL_MIN = 1;
            false | state.supports(Feature.WITNESSES)
            false | report.featureLevel() < state.cluster().featureLevel()
            false | header.featureLevel() > FeatureLevel.known()
            false | bucket.level > BURST
            """)
    void recognisesABareLevel(boolean bare, String code) {
        assertEquals(bare, !violations(code).isEmpty());
    }

    /** A node of such a release would report the level without having the feature. */
    @Test
    void releasedLevelsGainNoFeature() {
        assertEquals(
                Map.of(1, 11L, 2, 7L, 3, 5L, 4, 4L, 5, 6L, 6, 3L),
                Stream.of(Feature.values())
                        .filter(feature -> feature.isEnabledAt(FeatureLevel.PREVIOUS_RELEASE))
                        .collect(groupingBy(Feature::level, counting())),
                "a new feature takes the level after FeatureLevel.PREVIOUS_RELEASE");
        assertTrue(FeatureLevel.known() <= FeatureLevel.PREVIOUS_RELEASE + 1, "a release adds at most one level");
    }

    @Test
    void onlyReplayAndRestoreKnowTheLevelsUpToTheFloor() throws IOException {
        Pattern released = Pattern.compile(Stream.of(Feature.values())
                .filter(feature -> feature.isEnabledAt(FeatureLevel.PREVIOUS_RELEASE))
                .map(Feature::name)
                .collect(joining("|", "\\bFeature\\.(?:", ")\\b")));
        List<String> users = new ArrayList<>();
        for (Path file : SourceFiles.matching(CHECKED)) {
            String source = Files.readString(file);
            if (source.contains("io.quorumlb.feature")
                    && released.matcher(source).find()) {
                users.add(file.toString());
            }
        }
        assertTrue(users.removeIf(REPLAY_AND_RESTORE.asMatchPredicate()), "the state machine was not found");
        assertEquals(List.of(), users, "every running cluster has these features: delete the condition");
    }

    @Test
    void everyMarkIsALevelWithAFeature() throws IOException {
        SortedSet<Integer> unknown = new TreeSet<>();
        for (Path file : protoFiles()) {
            MARK.matcher(Files.readString(file))
                    .results()
                    .forEach(mark -> unknown.add(Integer.parseInt(mark.group(1))));
        }
        assertTrue(unknown.contains(FeatureLevel.PREVIOUS_RELEASE), "the marks were not found");
        IntStream.rangeClosed(1, FeatureLevel.known()).forEach(unknown::remove);
        assertEquals(new TreeSet<Integer>(), unknown, "a marked field is never enabled: add a Feature of its level");
    }

    /** Code that asks for the feature writes the field, which the log rejects below its mark. */
    @ParameterizedTest
    @CsvSource({
        "VIP_OWNERSHIP, assign_vips",
        "SOURCE_NAT, FORWARDING_SOURCE_NAT",
        "FAIR_SHARES, evicted",
        "WITNESSES, witness",
        "FAIL_OPEN_HANDOVER, fail_open_owners",
        "CONNECT_ATTEMPTS, connect_attempts"
    })
    void featureHasTheLevelOfItsField(Feature feature, String field) throws IOException {
        Pattern marked = Pattern.compile(" " + field + " = \\d+ \\[" + MARK.pattern());
        SortedSet<Integer> levels = new TreeSet<>();
        for (Path file : protoFiles()) {
            marked.matcher(Files.readString(file))
                    .results()
                    .forEach(mark -> levels.add(Integer.parseInt(mark.group(1))));
        }
        assertTrue(levels.contains(feature.level()), () -> field + " is marked with " + levels);
    }
}
