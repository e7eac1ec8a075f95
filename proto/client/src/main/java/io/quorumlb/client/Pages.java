package io.quorumlb.client;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Follows the page tokens of list RPCs. Any node can serve the next page, so a list survives a failover. The pages are not a snapshot, but an object that exists throughout is listed exactly once.
 *
 * {@snippet :
 * List<Member> members = Pages.stream(client.control()::listMembers, ListMembersRequest.getDefaultInstance())
 *         .flatMap(page -> page.getMembersList().stream())
 *         .toList();
 * }
 */
public final class Pages {
    private Pages() {}

    /**
     * Returns the pages of a list RPC. Each page is requested when the stream reaches it.
     *
     * @param request a message with a {@code page_token}, which this method sets
     * @throws IllegalArgumentException if the request has no such field
     */
    @SuppressWarnings("unchecked") // toBuilder().build() preserves the message type
    public static <Q extends Message, R extends Message> Stream<R> stream(Function<Q, R> rpc, Q request) {
        FieldDescriptor token = field(request, "page_token");
        return byToken(
                next -> rpc.apply((Q) request.toBuilder().setField(token, next).build()),
                (R page) -> (String) page.getField(field(page, "next_page_token")));
    }

    /**
     * Returns the pages of any paginated call. The stream throws {@link IllegalStateException} if a node repeats a token.
     *
     * @param fetch requests the page with a token; the empty token selects the first page
     * @param nextToken returns a page's next-page token, empty on the last page
     */
    public static <R> Stream<R> byToken(Function<String, R> fetch, Function<R, String> nextToken) {
        var pages = new Spliterators.AbstractSpliterator<R>(Long.MAX_VALUE, Spliterator.ORDERED) {
            private String token = "";
            private boolean done;

            @Override
            public boolean tryAdvance(Consumer<? super R> action) {
                if (done) {
                    return false;
                }
                R page = fetch.apply(token);
                String next = nextToken.apply(page);
                done = next.isEmpty();
                if (!done && next.equals(token)) {
                    throw new IllegalStateException("the node repeated a page token");
                }
                token = next;
                action.accept(page);
                return true;
            }
        };
        return StreamSupport.stream(pages, false);
    }

    private static FieldDescriptor field(Message message, String name) {
        FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
        if (field == null) {
            throw new IllegalArgumentException("%s has no field %s"
                    .formatted(message.getDescriptorForType().getName(), name));
        }
        return field;
    }
}
