package io.quorumlb.node.api.write;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Collects warnings, with one message for all objects that have the same problem. Not thread-safe. */
public final class WarningList {
    private static final int NAMES_MAX = 10;
    private static final int MESSAGES_MAX = 20;

    private final String prefix;
    private final Map<String, SortedSet<String>> names = new LinkedHashMap<>();

    /** Creates an empty list whose messages start with the prefix. */
    public WarningList(String prefix) {
        this.prefix = prefix;
    }

    /** Adds an object to a message, in which {@code %s} stands for the objects. */
    public void add(String message, String name) {
        names.computeIfAbsent(message, _ -> new TreeSet<>()).add(name);
    }

    /** Returns the messages in the order of their first use. */
    public List<String> messages() {
        List<String> messages = new ArrayList<>();
        names.entrySet().stream()
                .limit(MESSAGES_MAX)
                .forEach(entry -> messages.add(prefix + entry.getKey().replace("%s", list(entry.getValue()))));
        if (names.size() > MESSAGES_MAX) {
            messages.add("%d more warnings are not listed".formatted(names.size() - MESSAGES_MAX));
        }
        return messages;
    }

    private static String list(SortedSet<String> names) {
        return names.stream().limit(NAMES_MAX).collect(Collectors.joining(", "))
                + (names.size() > NAMES_MAX ? " and " + (names.size() - NAMES_MAX) + " more" : "");
    }
}
