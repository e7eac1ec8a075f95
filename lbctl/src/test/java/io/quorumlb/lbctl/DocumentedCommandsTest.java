package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;

/** Checks that every lbctl command line in the documentation parses. */
class DocumentedCommandsTest {
    /**
     * Matches a command at the start of a line or after a backquote, another command or docker exec. It ends at a comment,
     * a redirection or the next command.
     */
    private static final Pattern COMMAND =
            Pattern.compile("(?m)(^ *|`|&& |docker exec (?:-it )?[a-z0-9-]+ )lbctl (?!help |\\.\\.\\.)([^`\n#<>&|;]+)");

    /** A trailing ellipsis, unless it is the value of an option. */
    private static final Pattern MORE = Pattern.compile("(?<! --[a-z-]{1,20}) \\.\\.\\.\\s*$");

    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|'([^']*)'|(\\S+)");
    /** Sample values for the placeholders in the docs. */
    private static final SortedMap<String, String> EXAMPLES = new TreeMap<>();

    static {
        EXAMPLES.put("N", "7");
        EXAMPLES.put("$N", "1");
        EXAMPLES.put("REVISION", "7");
        EXAMPLES.put("GENERATION", "7");
        EXAMPLES.put("TIME", "5s");
        EXAMPLES.put("MAC", "02:00:00:00:00:01");
        EXAMPLES.put("VIP", "192.0.2.10");
        EXAMPLES.put("POLICY", "drop");
    }

    private static final CommandLine LBCTL = lbctl();

    private static CommandLine lbctl() {
        return Lbctl.fullCommandLine().setCaseInsensitiveEnumValuesAllowed(true);
    }

    private static Stream<Arguments> commands() throws IOException {
        List<Arguments> commands = new ArrayList<>();
        List<Path> pages = new ArrayList<>(Manual.pages());
        pages.addAll(Manual.pages("reference", "api"));
        for (Path page : pages) {
            COMMAND.matcher(Files.readString(page).replace("\\\n", ""))
                    .results()
                    .map(found -> Arguments.of(
                            page.getFileName().toString(),
                            MORE.matcher(found.group(2)).replaceFirst("").strip(),
                            found.group(1).equals("`") ? Mention.IN_A_SENTENCE : Mention.TO_COPY))
                    .forEach(commands::add);
        }
        return commands.stream();
    }

    /** Prose may name a command without its required arguments. */
    enum Mention {
        TO_COPY,
        IN_A_SENTENCE
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("commands")
    void documentedCommandParses(String page, String command, Mention mention) {
        List<String> words = WORD.matcher(command)
                .results()
                .map(word -> Stream.of(1, 2, 3)
                        .map(word::group)
                        .filter(part -> part != null)
                        .findFirst()
                        .orElseThrow())
                .map(word -> EXAMPLES.getOrDefault(word, word))
                .toList();
        try {
            LBCTL.parseArgs(words.toArray(String[]::new));
        } catch (MissingParameterException e) {
            assertEquals(Mention.IN_A_SENTENCE, mention, e::getMessage);
            // A missing parameter hides an unknown option.
            words.stream()
                    .filter(word -> word.startsWith("-"))
                    .forEach(option -> assertTrue(
                            e.getCommandLine().getCommandSpec().findOption(option) != null,
                            () -> "there is no option " + option));
        }
    }
}
