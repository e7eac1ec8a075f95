package io.quorumlb.node.cli;

import com.google.protobuf.Message;
import com.google.rpc.Status;
import io.grpc.MethodDescriptor;
import io.quorumlb.http.ResponseReader;
import io.quorumlb.http.ResponseRules;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Calls the API of the node on this host, through its unix socket. */
record LocalNode(Path socket) {
    private static final String END_OF_HEAD = "\r\n\r\n";
    private static final int OK = 200;
    private static final ResponseRules RULES = ResponseRules.unlimited(ResponseRules.Syntax.STRICT);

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
        int status;
        byte[] body;
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            OutputStream out = Channels.newOutputStream(channel);
            out.write((head + END_OF_HEAD).getBytes(StandardCharsets.US_ASCII));
            request.writeTo(out);
            var response = new ResponseReader(Channels.newInputStream(channel)::read, RULES);
            status = response.readFinalHead().status();
            body = response.body(Long.MAX_VALUE).readAll();
        } catch (EOFException e) {
            throw new IOException("the node closed %s without a response".formatted(socket), e);
        } catch (IOException e) {
            throw new IOException("the node does not respond on %s: %s".formatted(socket, e.getMessage()), e);
        }
        if (status != OK) {
            throw new IOException(Status.parseFrom(body).getMessage());
        }
        return method.parseResponse(new ByteArrayInputStream(body));
    }
}
