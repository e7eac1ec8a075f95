package io.quorumlb.lbctl;

import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.text.Suggestions;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Builds one-line messages for invalid command lines. */
final class UsageErrors {
    private UsageErrors() {}

    /** Returns a message with the option or argument, its value and the allowed values. */
    static String message(ParameterException failure) {
        CommandLine command = failure.getCommandLine();
        if (failure instanceof UnmatchedArgumentException unmatched) {
            return unknown(unmatched.getUnmatched().getFirst(), command);
        }
        if (failure instanceof MissingParameterException missing) {
            return "missing "
                    + missing.getMissing().stream().map(UsageErrors::syntax).collect(Collectors.joining(" and "));
        }
        ArgSpec argument = failure.getArgSpec();
        if (argument != null && failure.getCause() instanceof TypeConversionException cause) {
            String problem = invalid(argument, failure.getValue(), cause);
            return problem.contains(name(argument)) ? problem : "%s: %s".formatted(name(argument), problem);
        }
        String message = String.valueOf(failure.getMessage());
        return argument != null || command.getSubcommands().isEmpty() ? message : message + choices(command);
    }

    private static String unknown(String token, CommandLine command) {
        Set<String> options = command.getCommandSpec().optionsMap().keySet();
        if (token.startsWith("-")) {
            String name = token.split("=", 2)[0];
            return "unknown option '%s'%s".formatted(name, optionHint(name, options));
        }
        if (command.getSubcommands().isEmpty()) {
            return "unexpected argument '%s'".formatted(token);
        }
        String hint = options.contains("--" + token)
                ? didYouMean("--" + token)
                : misplacedVerb(token, command)
                        .or(() -> Suggestions.closest(
                                        token, command.getSubcommands().keySet())
                                .map(UsageErrors::didYouMean))
                        .orElseGet(() -> choices(command));
        return "unknown command '%s'%s".formatted(token, hint);
    }

    private static String optionHint(String name, Set<String> options) {
        return switch (name) {
            case "--json", "--yaml", "--wide" -> didYouMean("-o " + name.substring(2));
            case "--yes", "-y" -> "; lbctl never prompts, so remove it";
            case "--force", "--recursive" -> options.contains("--cascade") ? didYouMean("--cascade") : "";
            default ->
                Suggestions.closest(name, options).map(UsageErrors::didYouMean).orElse("");
        };
    }

    /** Recognises a verb without its object. */
    private static Optional<String> misplacedVerb(String token, CommandLine command) {
        String verb = token.equals("get") ? "list" : token.equals("describe") ? "show" : token;
        return command.getSubcommands().entrySet().stream()
                .filter(group -> group.getValue().getSubcommands().containsKey(verb))
                .map(Map.Entry::getKey)
                .min(Comparator.comparing(group -> !group.equals("pool")))
                .map(group -> "; the object comes first, as in 'lbctl %s %s'".formatted(group, verb));
    }

    private static String didYouMean(String name) {
        return "; did you mean '%s'?".formatted(name);
    }

    private static String choices(CommandLine command) {
        return "; expected one of: "
                + String.join(", ", command.getSubcommands().keySet());
    }

    private static String name(ArgSpec argument) {
        return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
    }

    private static String syntax(ArgSpec argument) {
        return argument.isOption() ? name(argument) + " " + argument.paramLabel() : "argument " + argument.paramLabel();
    }

    private static String invalid(ArgSpec argument, String value, TypeConversionException cause) {
        Iterable<String> candidates = argument.completionCandidates();
        if (candidates != null) {
            return "'%s' is not one of %s"
                    .formatted(
                            value,
                            StreamSupport.stream(candidates.spliterator(), false)
                                    .map(EnumNames::lower)
                                    .toList());
        }
        // picocli's own converter names the Java type.
        return String.valueOf(cause.getMessage()).replace("is not a long", "is not an integer");
    }
}
