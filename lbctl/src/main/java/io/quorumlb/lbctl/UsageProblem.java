package io.quorumlb.lbctl;

import io.quorumlb.lbctl.output.EnumWord;
import io.quorumlb.text.Nearest;
import java.util.List;
import java.util.Set;
import java.util.stream.StreamSupport;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Builds one-line messages for invalid command lines. */
final class UsageProblem {
    private UsageProblem() {}

    /** Returns a message with the option or parameter, its value and the allowed values. */
    static String sentence(ParameterException failure) {
        if (failure instanceof UnmatchedArgumentException unmatched) {
            String word = unmatched.getUnmatched().getFirst();
            boolean tooMany = !word.startsWith("-")
                    && failure.getCommandLine().getSubcommands().isEmpty();
            return "%s '%s'%s"
                    .formatted(
                            tooMany
                                    ? "unexpected argument"
                                    : word.startsWith("-") ? "unknown option" : "unknown command",
                            word,
                            meant(word, unmatched));
        }
        ArgSpec argument = failure.getArgSpec();
        if (argument != null && failure.getCause() instanceof TypeConversionException wrong) {
            return "%s: %s".formatted(name(argument), allowed(argument, failure.getValue(), wrong));
        }
        CommandLine at = failure.getCommandLine();
        String what = String.valueOf(failure.getMessage());
        return argument != null || at.getSubcommands().isEmpty()
                ? what
                : "%s; expected one of: %s"
                        .formatted(what, String.join(", ", at.getSubcommands().keySet()));
    }

    private static String meant(String word, UnmatchedArgumentException unmatched) {
        Set<String> commands = unmatched.getCommandLine().getSubcommands().keySet();
        if (word.startsWith("-") || commands.isEmpty()) {
            List<String> near = unmatched.getSuggestions();
            return near.isEmpty() ? "" : "; did you mean: " + String.join(", ", near);
        }
        return Nearest.of(word, commands)
                .map("; did you mean '%s'?"::formatted)
                .orElseGet(() -> "; expected one of: " + String.join(", ", commands));
    }

    private static String name(ArgSpec argument) {
        return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
    }

    private static String allowed(ArgSpec argument, String value, TypeConversionException wrong) {
        Iterable<String> words = argument.completionCandidates();
        return words == null
                ? String.valueOf(wrong.getMessage())
                : "'%s' is not one of [%s]"
                        .formatted(
                                value,
                                String.join(
                                        ", ",
                                        StreamSupport.stream(words.spliterator(), false)
                                                .map(EnumWord::lower)
                                                .toList()));
    }
}
