package io.quorumlb.node.cli;

import com.google.protobuf.Message;
import com.google.rpc.Status;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;

/** Calls the API of the node on this host, through its unix socket. */
record LocalNode(Path socket) {
    private static final String END_OF_HEAD = "\r\n\r\n";

    /**
     * Calls a unary method.
     *
     * @throws IOException if the node does not respond or rejects the call
     */
    <Q extends Message, R> R call(MethodDescriptor<Q, R> method, Q request) throws IOException {
        String head = String.join(
                "\r\n",
                "POST /%s HTTP/1.1".formatted(method.getFullMethodName()),
                "Host: localhost",
                "Connection: close",
                "Content-Type: application/x-protobuf",
                "Content-Length: " + request.getSerializedSize());
        byte[] response;
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            OutputStream out = Channels.newOutputStream(channel);
            out.write((head + END_OF_HEAD).getBytes(StandardCharsets.US_ASCII));
            request.writeTo(out);
            response = Channels.newInputStream(channel).readAllBytes();
        } catch (IOException e) {
            throw new IOException("the node does not respond on %s: %s".formatted(socket, e.getMessage()), e);
        }
        String text = new String(response, StandardCharsets.ISO_8859_1);
        int end = text.indexOf(END_OF_HEAD);
        if (end < 0) {
            throw new IOException("the node closed %s without a response".formatted(socket));
        }
        byte[] body = Arrays.copyOfRange(response, end + END_OF_HEAD.length(), response.length);
        if (!text.startsWith("HTTP/1.1 200 ")) {
            throw new IOException(Status.parseFrom(body).getMessage());
        }
        return method.parseResponse(new ByteArrayInputStream(body));
    }
}
