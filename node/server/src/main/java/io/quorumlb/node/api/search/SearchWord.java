package io.quorumlb.node.api.search;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Traffic;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.service.ServiceAddresses;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * One word of a search text. A number matches whole ports and no part of an address, because nearly every address
 * contains a short one. A complete address, port or label matches only as a whole, so 10.0.0.2 does not find 10.0.0.23.
 *
 * @param text in lower case, not empty
 * @param number the word as a number; negative if it is none
 * @param pattern finds the word with its boundaries
 */
record SearchWord(String text, int number, Pattern pattern) {
    private static final int LENGTH_MAX = 200;
    private static final Pattern SPACE = Pattern.compile("\\s+");
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,5}");
    private static final Pattern IPV4 = Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}(:.*)?");
    private static final Pattern IPV6 = Pattern.compile("(?=.*::|(.*:){7})[0-9a-f:]*[0-9a-f]");
    private static final Pattern WITH_PORT = Pattern.compile(".*:[0-9,-]*[0-9]");

    /**
     * Splits a search text.
     *
     * @throws io.grpc.StatusRuntimeException with INVALID_ARGUMENT if it is too long
     */
    static List<SearchWord> parse(String text) {
        if (text.length() > LENGTH_MAX) {
            throw ApiErrors.invalid(
                    "text",
                    "text has %d characters, the limit is %d: use fewer words".formatted(text.length(), LENGTH_MAX));
        }
        return SPACE.splitAsStream(text.toLowerCase(Locale.ROOT))
                .filter(word -> !word.isEmpty())
                .distinct()
                .map(word -> new SearchWord(
                        word, NUMBER.matcher(word).matches() ? Integer.parseInt(word) : -1, pattern(word)))
                .toList();
    }

    private static Pattern pattern(String word) {
        String before = "";
        String after = "";
        if (word.contains("=")) {
            // The prefix of a key is optional, and a value may have further words.
            before = word.startsWith("=") ? "" : "(?<![^/])";
            after = word.endsWith("=") ? "" : "(?!\\S)";
        } else if (IPV6.matcher(word).matches()) {
            before = word.startsWith(":") ? "" : "(?<![0-9a-f:])";
            after = "(?![0-9a-f:])";
        } else if (IPV4.matcher(word).matches()) {
            before = "(?<![0-9])";
            after = word.endsWith(":") ? "" : "(?![0-9])";
        } else if (WITH_PORT.matcher(word).matches()) {
            after = "(?![0-9])";
        }
        return Pattern.compile(before + Pattern.quote(word) + after);
    }

    /** Matches the listeners of a service. A copy of its address may list several ports or protocols. */
    boolean matches(List<Listener> service) {
        return service.stream().anyMatch(this::matches)
                || (text.contains(",") && occursIn(ServiceAddresses.of(service)));
    }

    private boolean matches(Listener listener) {
        return occursIn(listener.getName())
                || occursIn(listener.getPool())
                || occursIn(listener.getLoadBalancer())
                || occursIn(listener.getLabelsMap())
                || listener.getProtocol().name().equalsIgnoreCase("PROTOCOL_" + text)
                || (number < 0 ? occursIn(address(listener)) : hasPort(listener));
    }

    /**
     * Matches a member.
     *
     * @param targets the ports to which listeners translate, in place of the member's own
     */
    boolean matches(Member member, List<Integer> targets) {
        return matches(member)
                || targets.stream()
                        .anyMatch(port -> number < 0
                                ? text.contains(":")
                                        && occursIn(new MemberKey(member.key().address(), port).toString())
                                : port == number);
    }

    /** Returns the port to which a listener translates; none if that is each member's own. */
    static List<Integer> targets(Traffic traffic) {
        return traffic instanceof Traffic.Ports ports
                ? ports.memberPort().stream().boxed().toList()
                : List.of();
    }

    private boolean matches(Member member) {
        return occursIn(member.name())
                || occursIn(member.meta().labels().values())
                || (number < 0
                        ? occursIn(member.key().toString())
                        : member.key().port() == number);
    }

    boolean occursIn(String value) {
        String lower = value.toLowerCase(Locale.ROOT);
        return lower.contains(text) && pattern.matcher(lower).find();
    }

    private boolean occursIn(Map<String, String> labels) {
        return labels.entrySet().stream().anyMatch(label -> occursIn(label.getKey() + "=" + label.getValue()));
    }

    private boolean hasPort(Listener listener) {
        return listener.getAllPorts()
                || (number > 0 && listener.getMemberPort() == number)
                || listener.getProtocol() == Protocol.PROTOCOL_ANY
                || (number >= listener.getPort() && number <= Math.max(listener.getPort(), listener.getPortLast()));
    }

    /** Returns the address of a single listener. */
    private static String address(Listener listener) {
        String vip = listener.getVip().contains(":") ? "[" + listener.getVip() + "]" : listener.getVip();
        String last = listener.getPortLast() == 0 ? "" : "-" + listener.getPortLast();
        return vip + ":" + (listener.getAllPorts() ? "*" : listener.getPort() + last);
    }
}
