package io.quorumlb.lbctl.session;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/**
 * A paginated list RPC.
 *
 * @param ask requests the page with a token; the empty token selects the first page
 * @param next returns a page's next-page token, empty on the last page
 * @param joined appends a page to the preceding ones
 */
public record PagedList<R>(
        BiFunction<ControlServiceBlockingStub, String, R> ask, Function<R, String> next, BinaryOperator<R> joined) {
    /** Returns a list whose pages are merged as protobuf messages. Each page must have a next_page_token field. */
    @SuppressWarnings("unchecked") // toBuilder().build() preserves the message type
    public static <R extends Message> PagedList<R> of(
            BiFunction<ControlServiceBlockingStub, String, R> ask, Function<R, String> next) {
        return new PagedList<>(ask, next, (all, page) -> {
            FieldDescriptor token = page.getDescriptorForType().findFieldByName("next_page_token");
            return (R) all.toBuilder()
                    .mergeFrom(page)
                    .setField(token, page.getField(token))
                    .build();
        });
    }

    /** Returns a list for an RPC without pagination. */
    public static <R> PagedList<R> single(Function<ControlServiceBlockingStub, R> call) {
        return new PagedList<>((stub, _) -> call.apply(stub), _ -> "", (first, _) -> first);
    }

    /**
     * Fetches all pages and merges them.
     *
     * @param read sends one request
     * @throws CommandFailure if a page token repeats
     */
    R all(UnaryRead<R> read) {
        R all = read.of(stub -> ask.apply(stub, ""));
        for (String token = next.apply(all); !token.isEmpty(); token = next.apply(all)) {
            String from = token;
            all = joined.apply(all, read.of(stub -> ask.apply(stub, from)));
            if (next.apply(all).equals(from)) {
                throw new CommandFailure(ExitCode.UNKNOWN, "the node repeated a page token; use another node");
            }
        }
        return all;
    }

    /** Sends one read request. */
    @FunctionalInterface
    interface UnaryRead<R> {
        R of(Function<ControlServiceBlockingStub, R> call);
    }
}
