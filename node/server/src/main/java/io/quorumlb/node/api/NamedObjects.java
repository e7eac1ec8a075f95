package io.quorumlb.node.api;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.model.Configured;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.text.Nearest;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Adds hints to errors: the name that was probably meant, or the object that already uses a value. The state machine's
 * rejection texts must be identical on all nodes and versions, so the responding node adds the hints.
 */
final class NamedObjects {
    private static final Pattern MISSING =
            Pattern.compile("(segment|pool|member|listener|load balancer) '([^']*)'(?: (?:in|of) pool '([^']*)')?"
                    + " does not exist$");
    private static final Pattern TAKEN = Pattern.compile("(\\S.*) as (?:that of )?(.+) exists already$");

    /** Maximum number of names listed in a hint. */
    private static final int NAMES_MAX = 10;

    private static final int SEARCHED_MAX = 5_000;

    private NamedObjects() {}

    /** Returns the error with a hint appended, if one applies. */
    static StatusRuntimeException explained(StatusRuntimeException refusal, Model model) {
        String message = String.valueOf(refusal.getStatus().getDescription());
        Status.Code code = refusal.getStatus().getCode();
        if (code == Status.Code.NOT_FOUND) {
            Matcher missing = MISSING.matcher(message);
            return missing.find()
                    ? Refusals.withMessage(refusal, message + hint(missing.group(2), names(missing, model)))
                    : refusal;
        }
        return code == Status.Code.ALREADY_EXISTS && TAKEN.matcher(message).find()
                ? Refusals.withMessage(refusal, TAKEN.matcher(message).replaceFirst("$1 is taken by $2"))
                : refusal;
    }

    private static List<String> names(Matcher missing, Model model) {
        String pool = missing.group(3);
        return switch (missing.group(1)) {
            case "segment" -> names(model.segments().values());
            case "pool" -> names(model.pools().values());
            case "listener" -> names(model.listeners().values());
            case "load balancer" -> names(model.loadBalancers().values());
            default ->
                pool == null
                        ? List.of()
                        : model.pool(pool)
                                .map(found -> names(model.presentMembersOf(found.id())))
                                .orElse(List.of());
        };
    }

    private static List<String> names(Collection<? extends Configured> objects) {
        return objects.stream().map(Configured::name).limit(SEARCHED_MAX).toList();
    }

    /** The names come from the current state, which may be newer than the rejection. */
    private static String hint(String name, List<String> names) {
        if (names.contains(name)) {
            return ": it has been created since, retry";
        }
        return Nearest.of(name, names).map(": did you mean '%s'?"::formatted).orElseGet(() -> {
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
