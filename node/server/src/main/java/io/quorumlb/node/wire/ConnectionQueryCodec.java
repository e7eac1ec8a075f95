package io.quorumlb.node.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorumlb.consensus.wire.ConnectionResetCodec;
import io.quorumlb.ovs.sourcenat.query.ConnectionQuery;
import io.quorumlb.ovs.sourcenat.query.ListedConnection;
import io.quorumlb.proto.v1.Caller;
import io.quorumlb.proto.v1.ConnectionKey;
import io.quorumlb.proto.v1.ConnectionState;
import io.quorumlb.proto.v1.FoundConnection;
import io.quorumlb.proto.v1.QueryConnectionsRequest;
import io.quorumlb.proto.v1.QueryConnectionsResponse;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.OptionalInt;

/** Converts queries for source NAT connections, their results and page tokens. Decoding throws IllegalArgumentException. */
public final class ConnectionQueryCodec {
    private ConnectionQueryCodec() {}

    public static QueryConnectionsRequest toWire(Caller caller, ConnectionQuery query) {
        var message = QueryConnectionsRequest.newBuilder()
                .setCaller(caller)
                .setSelector(ConnectionResetCodec.toWire(query.filter()))
                .setLimit(query.limit())
                .setStamping(query.stamping());
        query.after().map(ConnectionQueryCodec::toWire).ifPresent(message::setAfter);
        return message.build();
    }

    public static ConnectionQuery fromWire(QueryConnectionsRequest message) {
        return new ConnectionQuery(
                ConnectionResetCodec.fromWire(message.getSelector()),
                message.hasAfter() ? Optional.of(fromWire(message.getAfter())) : Optional.empty(),
                message.getLimit(),
                message.getStamping());
    }

    public static QueryConnectionsResponse toWire(ConnectionQuery.Result result) {
        var message = QueryConnectionsResponse.newBuilder()
                .setLasting(result.lasting())
                .setYoung(result.young());
        result.stamp().ifPresent(message::setStamp);
        result.page()
                .forEach(connection -> message.addConnections(FoundConnection.newBuilder()
                        .setKey(toWire(connection.key()))
                        .setListenerId(connection.listener())
                        .setMemberId(connection.member())
                        .setState(toWire(connection.state()))
                        .setCopied(connection.copied())));
        return message.build();
    }

    public static ConnectionQuery.Result fromWire(QueryConnectionsResponse message) {
        return new ConnectionQuery.Result(
                message.getConnectionsList().stream()
                        .map(connection -> new ListedConnection(
                                fromWire(connection.getKey()),
                                connection.getListenerId(),
                                connection.getMemberId(),
                                fromWire(connection.getState()),
                                connection.getCopied()))
                        .toList(),
                WireField.number("lasting", message.getLasting()),
                WireField.number("young", message.getYoung()),
                message.hasStamp() ? OptionalInt.of(message.getStamp()) : OptionalInt.empty());
    }

    /** Returns the token of the page after a connection. */
    public static String toToken(ListedConnection.Key last) {
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(toWire(last).toByteArray());
    }

    public static ListedConnection.Key fromToken(String token) {
        try {
            return fromWire(ConnectionKey.parseFrom(Base64.getUrlDecoder().decode(token)));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("the token is malformed", e);
        }
    }

    private static ConnectionKey toWire(ListedConnection.Key key) {
        return ConnectionKey.newBuilder()
                .setRequest(SourceNatCodec.toWire(key.request()))
                .setReply(SourceNatCodec.toWire(key.reply()))
                .build();
    }

    private static ListedConnection.Key fromWire(ConnectionKey message) {
        return new ListedConnection.Key(
                SourceNatCodec.tuple("request", message.getRequest()),
                SourceNatCodec.tuple("reply", message.getReply()));
    }

    public static ConnectionState toWire(ListedConnection.State state) {
        return switch (state) {
            case HANDSHAKE -> ConnectionState.CONNECTION_STATE_HANDSHAKE;
            case ESTABLISHED -> ConnectionState.CONNECTION_STATE_ESTABLISHED;
            case CLIENT_CLOSED -> ConnectionState.CONNECTION_STATE_CLIENT_CLOSED;
            case MEMBER_CLOSED -> ConnectionState.CONNECTION_STATE_MEMBER_CLOSED;
            case CLOSED -> ConnectionState.CONNECTION_STATE_CLOSED;
        };
    }

    private static ListedConnection.State fromWire(ConnectionState wire) {
        return Arrays.stream(ListedConnection.State.values())
                .filter(state -> toWire(state) == wire)
                .findFirst()
                .orElseThrow(() -> WireField.unknownEnum("state", wire));
    }
}
