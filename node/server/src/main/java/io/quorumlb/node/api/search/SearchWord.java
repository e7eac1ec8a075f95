package io.quorumlb.node.api.search;

import io.quorumlb.consensus.model.Member;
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
 * contains a short one.
 *
 * @param text in lower case, not empty
 * @param number the word as a number; negative if it is none
 */
record SearchWord(String text, int number) {
    private static final int LENGTH_MAX = 200;
    private static final Pattern SPACE = Pattern.compile("\\s+");
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,5}");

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
                .map(word -> new SearchWord(word, NUMBER.matcher(word).matches() ? Integer.parseInt(word) : -1))
                .toList();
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

    boolean matches(Member member) {
        return occursIn(member.name())
                || occursIn(member.meta().labels().values())
                || (number < 0
                        ? occursIn(member.key().toString())
                        : member.key().port() == number);
    }

    boolean occursIn(String value) {
        return value.toLowerCase(Locale.ROOT).contains(text);
    }

    private boolean occursIn(Map<String, String> labels) {
        return labels.entrySet().stream().anyMatch(label -> occursIn(label.getKey() + "=" + label.getValue()));
    }

    private boolean hasPort(Listener listener) {
        return listener.getAllPorts()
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
