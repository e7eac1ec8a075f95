package io.quorumlb.lbctl;

import io.quorumlb.lbctl.session.GlobalOptions;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Rewrites the command names that users of other tools guess, such as {@code member add}, {@code pools} or {@code get
 * pool web}, and the short forms of {@code set}, such as {@code pool min-eligible}. It never changes another valid
 * command line.
 */
final class CommandAliases {
    private final List<String> words;

    private CommandAliases(List<String> words) {
        this.words = words;
    }

    /** Replaces the aliases in a list of arguments. */
    static void rewrite(List<String> arguments) {
        var aliases = new CommandAliases(arguments);
        aliases.next(0).ifPresent(aliases::rewriteFrom);
    }

    /** Returns the index of the first word from an index on that is not an option. */
    private Optional<Integer> next(int from) {
        for (int i = from; i < words.size() && !words.get(i).equals("--"); i++) {
            if (GlobalOptions.takesValue(words.get(i)) || words.get(i).equals("--wait")) {
                i++;
            } else if (!words.get(i).startsWith("-")) {
                return Optional.of(i);
            }
        }
        return Optional.empty();
    }

    private void rewriteFrom(int first) {
        String word = words.get(first);
        Optional<Integer> second = next(first + 1);
        Optional<String> noun = noun(word);
        if (noun.isPresent()) {
            words.set(first, noun.get());
            if (second.isPresent()) {
                rewriteVerb(first, second.get());
            } else if (!word.equals(noun.get()) && Collections.disjoint(words, GlobalOptions.HELP)) {
                words.add(first + 1, "list");
            }
        } else if (word.equals("version")) {
            words.set(first, "--version");
        } else if (word.equals("log") || word.equals("logs")) {
            words.set(first, "events");
        } else if (word.equals("plan")
                && second.flatMap(index -> noun(words.get(index))).isEmpty()) {
            words.set(first, "diff");
            rewriteFrom(first);
        } else if (word.equals("apply") || word.equals("diff")) {
            if (second.equals(Optional.of(first + 1))) {
                words.add(first + 1, "-f");
            }
        } else if (second.isPresent() && !CommandTree.containsCommand(word)) {
            rewriteVerbFirst(first, second.get());
        }
    }

    /** Handles kubectl's order, and a member's verb without the noun. */
    private void rewriteVerbFirst(int first, int second) {
        String verb = words.get(first);
        Optional<String> noun = noun(words.get(second));
        if (noun.isPresent() && !canonical(noun.get(), verb, true).isEmpty()) {
            words.set(first, noun.get());
            words.set(second, verb);
            rewriteVerb(first, second);
        } else if (words.get(second).contains("/")
                && !canonical("member", verb, true).isEmpty()) {
            words.add(first, "member");
            rewriteVerb(first, first + 1);
        }
    }

    private void rewriteVerb(int noun, int verb) {
        switch (words.get(noun) + " " + words.get(verb)) {
            case "member set-mac" -> rewriteToSet(verb, "--mac");
            case "listener when-empty" -> rewriteToSet(verb, "--when-empty");
            case "pool min-eligible" -> rewriteToSet(verb, "--min-eligible");
            case "pool guards" -> rewriteGuards(verb);
            default -> rewriteSynonym(noun, verb);
        }
    }

    /** Turns the second argument into the value of an option of {@code set}. Without one, the option lacks its value. */
    private void rewriteToSet(int verb, String option) {
        // No name or value of these commands starts with a dash.
        words.remove("--");
        words.set(verb, "set");
        if (Collections.disjoint(words, GlobalOptions.HELP)) {
            words.add(next(verb + 1).flatMap(name -> next(name + 1)).orElse(words.size()), option);
        }
    }

    private void rewriteGuards(int verb) {
        if (words.stream().anyMatch(word -> word.matches("--(mass-|max-|min-|panic|flap-|settle-|help).*"))) {
            words.set(verb, "set");
        } else {
            words.set(verb, "show");
            words.remove(CommandTree.DRY_RUN);
        }
    }

    private void rewriteSynonym(int noun, int verb) {
        boolean hasName = verb + 1 < words.size() && !words.get(verb + 1).startsWith("-");
        List<String> canonical = canonical(words.get(noun), words.get(verb), hasName);
        if (!canonical.isEmpty()) {
            words.set(noun, canonical.get(0));
            words.set(verb, canonical.get(1));
            words.addAll(verb + 1, canonical.subList(2, canonical.size()));
            if (canonical.get(0).equals("member")) {
                joinPoolAndMember(canonical.get(1), verb + 1);
            } else if (hasName && canonical.equals(List.of("pool", "promote"))) {
                // This command takes the pool and the member as two arguments.
                words.addAll(verb + 1, List.of(words.remove(verb + 1).split("/", 2)));
            }
        }
    }

    /** Turns {@code web be1} into {@code web/be1}. */
    private void joinPoolAndMember(String verb, int first) {
        long names = words.subList(first, words.size()).stream()
                .takeWhile(word -> !word.startsWith("-"))
                .count();
        int needed = switch (verb) {
            case "show", "set", "delete", "drain", "enable", "hold", "release", "explain" -> 2;
            case "create", "weight", "ramp", "replace" -> 3;
            default -> -1;
        };
        if (names == needed
                && !words.get(first).contains("/")
                && !words.get(first + 1).contains("/")) {
            words.set(first, words.get(first) + "/" + words.remove(first + 1));
        }
    }

    private static Optional<String> noun(String word) {
        String singular = word.endsWith("s") ? word.substring(0, word.length() - 1) : word;
        String name = switch (singular) {
            case "svc" -> "service";
            case "backend", "server" -> "member";
            case "frontend" -> "listener";
            case "loadbalancer", "load-balancer" -> "lb";
            case "neighbour", "neighbor" -> "neigh";
            case "healthcheck", "health-check" -> "monitor";
            case "context" -> "config";
            default -> singular;
        };
        return CommandTree.isNoun(name) ? Optional.of(name) : Optional.empty();
    }

    /**
     * Returns the noun, the verb and any further words that a verb stands for; empty if it is unknown.
     *
     * @param hasName true if an object's name follows the verb
     */
    private static List<String> canonical(String noun, String verb, boolean hasName) {
        List<String> verbs = CommandTree.verbs(noun);
        if (verbs.contains(verb)) {
            return List.of(noun, verb);
        }
        return switch (noun + " " + verb) {
            case "node drain", "node cordon", "node disable" -> List.of(noun, "maintenance", "on");
            case "node undrain", "node uncordon", "node enable" -> List.of(noun, "maintenance", "off");
            case "lb enable", "lb disable" -> List.of(noun, "set", "--state", verb + "d");
            case "monitor set", "monitor update", "monitor edit" -> List.of("pool", "set");
            case "cluster nodes" -> List.of("node", "list");
            case "service stats" -> List.of("listener", "stats");
            case "pool stats" -> List.of("member", "stats");
            case "pool members" -> List.of("member", "list");
            default ->
                synonyms(verb, hasName)
                        .filter(verbs::contains)
                        .findFirst()
                        .map(found -> List.of(noun, found))
                        .orElse(List.of());
        };
    }

    /** Returns the verbs that a word can mean, the most likely first. */
    private static Stream<String> synonyms(String verb, boolean hasName) {
        return switch (verb) {
            case "add", "new", "create" -> Stream.of("create", "add");
            case "remove", "rm" -> Stream.of("remove", "delete", "delete-context");
            case "delete", "del" -> Stream.of("delete", "remove", "delete-context");
            case "update", "edit", "modify", "change", "set" -> Stream.of("set", "set-context");
            case "ls", "get-contexts" -> Stream.of("list");
            case "get", "show", "describe", "inspect", "info", "status" ->
                hasName ? Stream.of("show", "list") : Stream.of("list", "status");
            case "disable" -> Stream.of("drain");
            case "undrain" -> Stream.of("enable");
            case "exec", "deploy" -> Stream.of("run");
            case "failover" -> Stream.of("move");
            case "use" -> Stream.of("use-context");
            default -> Stream.empty();
        };
    }
}
