package io.quorumlb.lbctl.client;

import io.quorumlb.lbctl.run.TimeBudget;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;

/** A TCP connection, with or without TLS. */
final class TcpTransport implements ByteTransport {
    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;

    /** Wraps a connected socket. */
    TcpTransport(Socket socket) throws IOException {
        this.socket = socket;
        this.in = socket.getInputStream();
        this.out = socket.getOutputStream();
    }

    @Override
    public int read(byte[] buffer, TimeBudget budget) throws IOException {
        socket.setSoTimeout(HttpWire.millis(budget));
        return in.read(buffer);
    }

    @Override
    public void write(byte[] bytes) throws IOException {
        out.write(bytes);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
