package io.quorumlb.lbctl;

import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.text.Suggestions;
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
final class UsageErrors {
    private UsageErrors() {}

    /** Returns a message with the option or parameter, its value and the allowed values. */
    static String message(ParameterException failure) {
        if (failure instanceof UnmatchedArgumentException unmatched) {
            String token = unmatched.getUnmatched().getFirst();
            boolean tooMany = !token.startsWith("-")
                    && failure.getCommandLine().getSubcommands().isEmpty();
            return "%s '%s'%s"
                    .formatted(
                            tooMany
                                    ? "unexpected argument"
                                    : token.startsWith("-") ? "unknown option" : "unknown command",
                            token,
                            suggestion(token, unmatched));
        }
        ArgSpec argument = failure.getArgSpec();
        if (argument != null && failure.getCause() instanceof TypeConversionException cause) {
            return "%s: %s".formatted(name(argument), allowed(argument, failure.getValue(), cause));
        }
        CommandLine command = failure.getCommandLine();
        String message = String.valueOf(failure.getMessage());
        return argument != null || command.getSubcommands().isEmpty()
                ? message
                : "%s; expected one of: %s"
                        .formatted(
                                message,
                                String.join(", ", command.getSubcommands().keySet()));
    }

    private static String suggestion(String token, UnmatchedArgumentException unmatched) {
        Set<String> commands = unmatched.getCommandLine().getSubcommands().keySet();
        if (token.startsWith("-") || commands.isEmpty()) {
            List<String> suggestions = unmatched.getSuggestions();
            return suggestions.isEmpty() ? "" : "; did you mean: " + String.join(", ", suggestions);
        }
        return Suggestions.closest(token, commands)
                .map("; did you mean '%s'?"::formatted)
                .orElseGet(() -> "; expected one of: " + String.join(", ", commands));
    }

    private static String name(ArgSpec argument) {
        return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
    }

    private static String allowed(ArgSpec argument, String value, TypeConversionException cause) {
        Iterable<String> candidates = argument.completionCandidates();
        return candidates == null
                ? String.valueOf(cause.getMessage())
                : "'%s' is not one of [%s]"
                        .formatted(
                                value,
                                String.join(
                                        ", ",
                                        StreamSupport.stream(candidates.spliterator(), false)
                                                .map(EnumNames::lower)
                                                .toList()));
    }
}
