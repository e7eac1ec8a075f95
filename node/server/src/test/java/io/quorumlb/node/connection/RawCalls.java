package io.quorumlb.node.connection;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A client that writes HTTP/2 frames directly, so that it can leave calls incomplete. */
public final class RawCalls implements AutoCloseable {
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int WINDOW_UPDATE = 8;
    private static final int END_HEADERS = 4;
    private static final int ACK = 1;
    private static final int FRAME_BYTES = 16_384;
    private static final int FIRST_WINDOW = 65_535;
    private static final int INITIAL_WINDOW_SIZE = 4;

    private final Socket socket;
    private final DataOutputStream out;

    /** What the server takes of all streams together. */
    private final Semaphore window = new Semaphore(FIRST_WINDOW);

    /** What it takes of the call that was begun last; a call that sends more is reset, not the connection. */
    private Semaphore streamWindow = new Semaphore(FIRST_WINDOW);

    private int newStreamWindow = FIRST_WINDOW;

    private final Thread reader;
    private int stream = -1;

    /** Connects, and is ready for calls. */
    public RawCalls(Socket connected) throws IOException {
        socket = connected;
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), 2 * FRAME_BYTES));
        // Sent with the first frame.
        out.write(PREFACE.getBytes(StandardCharsets.US_ASCII));
        frame(SETTINGS, 0, 0, new byte[0]);
        reader = Thread.ofVirtual().name("raw-calls").start(this::read);
    }

    /** Connects from one of this machine's addresses. */
    public static RawCalls connect(InetSocketAddress server, InetSocketAddress from) throws IOException {
        var socket = new Socket();
        socket.bind(from);
        socket.connect(server);
        return new RawCalls(socket);
    }

    /** Returns true once the server has ended the connection. */
    public boolean ended(long limitMillis) throws InterruptedException {
        return reader.join(Duration.ofMillis(limitMillis));
    }

    /**
     * Begins a call.
     *
     * @param path {@code /service/method}
     * @param headers names and values in turn, in lower case
     */
    public void call(String path, String... headers) throws IOException {
        beginStream();
        var block = new ByteArrayOutputStream();
        // By index in the table of HPACK: POST, and http.
        block.write(0x83);
        block.write(0x86);
        header(block, ":path", path);
        header(block, ":authority", "localhost");
        header(block, "content-type", "application/grpc");
        header(block, "te", "trailers");
        for (int i = 0; i < headers.length; i += 2) {
            header(block, headers[i], headers[i + 1]);
        }
        frame(HEADERS, END_HEADERS, stream, block.toByteArray());
    }

    private synchronized void beginStream() {
        stream += 2;
        streamWindow = new Semaphore(newStreamWindow);
    }

    private static void header(ByteArrayOutputStream block, String name, String value) {
        block.write(0);
        text(block, name);
        text(block, value);
    }

    private static void text(ByteArrayOutputStream block, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        if (bytes.length < 127) {
            block.write(bytes.length);
        } else {
            block.write(127);
            int rest = bytes.length - 127;
            while (rest >= 128) {
                block.write(rest % 128 + 128);
                rest /= 128;
            }
            block.write(rest);
        }
        block.writeBytes(bytes);
    }

    /** Sends the beginning of a message of the length, in the call that was begun last; waits until the server takes it. */
    public void begin(int length, int sent) throws IOException, InterruptedException {
        var head = new ByteArrayOutputStream();
        new DataOutputStream(head).writeByte(0);
        new DataOutputStream(head).writeInt(length);
        data(head.toByteArray());
        for (int left = sent; left > 0; left -= FRAME_BYTES) {
            data(new byte[Math.min(left, FRAME_BYTES)]);
        }
    }

    private void data(byte[] bytes) throws IOException, InterruptedException {
        await(streamWindow(), bytes.length);
        await(window, bytes.length);
        frame(DATA, 0, stream, bytes);
    }

    private void await(Semaphore room, int bytes) throws IOException, InterruptedException {
        while (!room.tryAcquire(bytes, 100, TimeUnit.MILLISECONDS)) {
            if (!reader.isAlive()) {
                throw new IOException("the server has ended the connection");
            }
        }
    }

    private synchronized Semaphore streamWindow() {
        return streamWindow;
    }

    private synchronized void frame(int type, int flags, int number, byte[] content) throws IOException {
        out.writeByte(content.length >>> 16);
        out.writeShort(content.length & 0xffff);
        out.writeByte(type);
        out.writeByte(flags);
        out.writeInt(number);
        out.write(content);
        out.flush();
    }

    private void read() {
        try {
            var in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            while (true) {
                int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
                int type = in.readUnsignedByte();
                int flags = in.readUnsignedByte();
                int number = in.readInt();
                byte[] content = in.readNBytes(length);
                if (type == SETTINGS && flags != ACK) {
                    settings(content);
                    frame(SETTINGS, ACK, 0, new byte[0]);
                } else if (type == WINDOW_UPDATE) {
                    widen(number, new DataInputStream(new ByteArrayInputStream(content)).readInt());
                }
            }
        } catch (IOException _) {
            // The end of the connection.
        }
    }

    private synchronized void settings(byte[] content) throws IOException {
        var in = new DataInputStream(new ByteArrayInputStream(content));
        while (in.available() > 0) {
            int setting = in.readUnsignedShort();
            int value = in.readInt();
            if (setting == INITIAL_WINDOW_SIZE) {
                // It holds for the streams that are open, too. No server of ours ever lowers it.
                streamWindow.release(value - newStreamWindow);
                newStreamWindow = value;
            }
        }
    }

    private synchronized void widen(int number, int more) {
        if (number == 0) {
            window.release(more);
        } else if (number == stream) {
            streamWindow.release(more);
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
