package io.quorumlb.node.api.error;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.model.ConfigObject;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.text.Suggestions;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Adds hints to errors: the name that was probably meant, or the object that already uses a value. The state machine's
 * rejection texts must be identical on all nodes and versions, so the responding node adds the hints.
 */
public final class ErrorHints {
    private static final Pattern MISSING = Pattern.compile(
            "(segment|pool|member|listener|load balancer|prefix list) '([^']*)'(?: (?:in|of) pool '([^']*)')?"
                    + " does not exist$");
    private static final Pattern TAKEN = Pattern.compile("(\\S.*) as (?:that of )?(.+) exists already$");

    /** Maximum number of names listed in a hint. */
    private static final int NAMES_MAX = 10;

    private static final int SEARCHED_MAX = 5_000;

    private ErrorHints() {}

    /** Returns the error with a hint appended, if one applies. */
    public static StatusRuntimeException addTo(StatusRuntimeException error, Model model) {
        String message = String.valueOf(error.getStatus().getDescription());
        Status.Code code = error.getStatus().getCode();
        if (code == Status.Code.NOT_FOUND) {
            Matcher missing = MISSING.matcher(message);
            return missing.find()
                    ? ApiErrors.withMessage(error, message + hint(missing.group(2), names(missing, model)))
                    : error;
        }
        Matcher taken = TAKEN.matcher(message);
        if (code != Status.Code.ALREADY_EXISTS || !taken.find()) {
            return error;
        }
        String alternative = taken.group(2).startsWith("member ")
                ? ": a second pool can have this address and port only with forwarding source_nat or direct"
                : "";
        return ApiErrors.withMessage(error, taken.replaceFirst("$1 is taken by $2") + alternative);
    }

    private static List<String> names(Matcher missing, Model model) {
        String pool = missing.group(3);
        return switch (missing.group(1)) {
            case "segment" -> names(model.segments().values());
            case "pool" -> names(model.pools().values());
            case "listener" -> names(model.listeners().values());
            case "load balancer" -> names(model.loadBalancers().values());
            case "prefix list" -> names(model.prefixLists().values());
            default ->
                pool == null
                        ? List.of()
                        : model.pool(pool)
                                .map(found -> names(model.presentMembersOf(found.id())))
                                .orElse(List.of());
        };
    }

    private static List<String> names(Collection<? extends ConfigObject> objects) {
        return objects.stream().map(ConfigObject::name).limit(SEARCHED_MAX).toList();
    }

    /** The names come from the current state, which may be newer than the rejection. */
    private static String hint(String name, List<String> names) {
        if (names.contains(name)) {
            return ": it has been created since, retry";
        }
        return Suggestions.closest(name, names)
                .map(": did you mean '%s'?"::formatted)
                .orElseGet(() -> {
                    if (names.isEmpty()) {
                        return ": there are none";
                    }
                    int more = names.size() - NAMES_MAX;
                    return ": there are %s%s"
                            .formatted(
                                    String.join(", ", names.subList(0, Math.min(names.size(), NAMES_MAX))),
                                    more > 0 ? " and %d more".formatted(more) : "");
                });
    }
}
