package io.quorumlb.node.api.request;

import com.google.protobuf.Message;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.state.DepartingMembers;
import io.quorumlb.consensus.model.ConfigObject;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.proto.v1.ListMembersRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * The filter and page of a list request. Objects are ordered by ID. Because IDs only increase, a page resumes after the
 * last object of the previous page regardless of concurrent creates and deletes. A page token holds that ID and a
 * checksum of the query, and is valid on any node.
 *
 * @param kind the kind of object to list
 * @param scope name of the pool whose members are listed; empty for all pools
 * @param selector the label selector
 * @param name the only name to return; empty for all
 * @param size maximum objects per page, 1..{@value #SIZE_MAX}
 * @param after the last ID of the previous page; 0 for the first page
 */
public record ListQuery(ObjectKind kind, String scope, LabelSelector selector, String name, int size, int after) {
    /** Maximum page size. */
    static final int SIZE_MAX = 5000;

    /** Default page size. */
    static final int SIZE_DEFAULT = 1000;

    private static final int TOKEN_LENGTH_MAX = 64;
    private static final Pattern TOKEN = Pattern.compile("([1-9][0-9]{0,8})\\.([0-9a-f]{8})");

    /**
     * One page of a list.
     *
     * @param objects sorted by ID
     * @param next token of the next page; empty on the last page
     */
    public record Page<T>(List<T> objects, String next) {}

    /** Parses a list request. The requests of all kinds have the same fields. */
    public static ListQuery of(ObjectKind kind, Message request) {
        return of(kind, "", request);
    }

    public static ListQuery of(ListMembersRequest request) {
        if (!request.getName().isEmpty()) {
            Commands.requireName("pool", request.getPool());
        }
        return of(ObjectKind.MEMBER, request.getPool(), request);
    }

    private static ListQuery of(ObjectKind kind, String scope, Message request) {
        LabelSelector selector = selector((String) field(request, "label_selector"));
        long size = Integer.toUnsignedLong((int) field(request, "page_size"));
        if (size > SIZE_MAX) {
            throw ApiErrors.outOfRange(
                    "page_size", Long.toString(size), "0.." + SIZE_MAX, "; 0 means %d".formatted(SIZE_DEFAULT));
        }
        String name = (String) field(request, "name");
        String token = (String) field(request, "page_token");
        var firstPage = new ListQuery(kind, scope, selector, name, size == 0 ? SIZE_DEFAULT : (int) size, 0);
        return token.isEmpty() ? firstPage : firstPage.after(token);
    }

    private static Object field(Message request, String name) {
        return request.getField(request.getDescriptorForType().findFieldByName(name));
    }

    /**
     * Parses a label selector. The empty string matches all objects.
     *
     * @throws io.grpc.StatusRuntimeException with INVALID_ARGUMENT if the syntax is invalid
     */
    public static LabelSelector selector(String text) {
        try {
            return LabelSelector.parse(text);
        } catch (IllegalArgumentException e) {
            throw ApiErrors.invalid("label_selector", "label_selector: " + e.getMessage());
        }
    }

    private ListQuery after(String token) {
        if (token.length() <= TOKEN_LENGTH_MAX) {
            try {
                Matcher parts =
                        TOKEN.matcher(new String(Base64.getUrlDecoder().decode(token), StandardCharsets.US_ASCII));
                if (parts.matches() && parts.group(2).equals(checksum(Integer.parseInt(parts.group(1))))) {
                    return new ListQuery(kind, scope, selector, name, size, Integer.parseInt(parts.group(1)));
                }
            } catch (IllegalArgumentException _) {
                // Reported below.
            }
        }
        throw ApiErrors.invalid(
                "page_token",
                "page_token '%s' is invalid: pass next_page_token from the same list with the same selector, or no token for the first page"
                        .formatted(token.substring(0, Math.min(token.length(), TOKEN_LENGTH_MAX))
                                .replaceAll("[^ -~]", "?")));
    }

    private String token(int last) {
        String text = last + "." + checksum(last);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Binds a token to its query. A token from another list would silently skip objects. */
    private String checksum(int last) {
        var crc = new CRC32();
        crc.update("%s|%s|%s|%s|%d"
                .formatted(kind.plural(), scope, name, selector, last)
                .getBytes(StandardCharsets.UTF_8));
        return "%08x".formatted(crc.getValue());
    }

    /**
     * Returns the requested page.
     *
     * @param objects all objects of the kind and scope, sorted by ID
     * @throws io.grpc.StatusRuntimeException with NOT_FOUND if the query names an object that does not exist
     */
    public <T extends ConfigObject> Page<T> page(List<T> objects) {
        return page(objects, _ -> true, object -> object.meta().labels().values());
    }

    /** Returns the requested page of the objects that pass the filter, selected by the given labels. */
    public <T extends ConfigObject> Page<T> page(
            List<T> objects, Predicate<T> filter, Function<T, Map<String, String>> labels) {
        if (!name.isEmpty() && objects.stream().noneMatch(this::hasName)) {
            throw ApiErrors.notFound(
                    "name", scope.isEmpty() ? new ObjectRef(kind, name) : ObjectRef.member(scope, name));
        }
        Stream<T> matching = objects.stream()
                .filter(object -> object.id() > after)
                .filter(object -> name.isEmpty() || hasName(object))
                .filter(object -> selector.matches(labels.apply(object)))
                .filter(filter);
        // Fetching one extra object shows whether there is another page.
        List<T> found = matching.limit(size + 1L).toList();
        return found.size() <= size
                ? new Page<>(found, "")
                : new Page<>(found.subList(0, size), token(found.get(size - 1).id()));
    }

    private boolean hasName(ConfigObject object) {
        return object.name().equals(name)
                || (object instanceof Member member
                        && DepartingMembers.reference(member).equals(name));
    }
}
