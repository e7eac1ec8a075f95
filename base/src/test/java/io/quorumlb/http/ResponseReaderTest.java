package io.quorumlb.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlb.http.BadResponseException.Problem;
import io.quorumlb.http.ResponseRules.Syntax;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In the responses, {@code |} stands for CRLF. */
class ResponseReaderTest {
    private static final ResponseRules STRICT = ResponseRules.unlimited(Syntax.STRICT);
    private static final ResponseRules LENIENT = ResponseRules.unlimited(Syntax.LENIENT);
    private static final String OK = "HTTP/1.1 200 OK|";
    private static final String CHUNKED = OK + "Transfer-Encoding: chunked||";
    private static final int BODY_MAX = 10;

    private static byte[] bytes(String response) {
        return response.replace("|", "\r\n").getBytes(ISO_8859_1);
    }

    /** Returns a reader of a connection that delivers one byte at a time and then closes. */
    private static ResponseReader closing(String response, ResponseRules rules) {
        var in = new ByteArrayInputStream(bytes(response));
        return new ResponseReader(buffer -> in.read(buffer, 0, 1), rules);
    }

    /** Returns a reader of a connection that delivers everything at once and stays open. */
    private static ResponseReader open(String response, ResponseRules rules) {
        var in = new ByteArrayInputStream(bytes(response));
        return new ResponseReader(
                buffer -> {
                    if (in.available() == 0) {
                        throw new AssertionError("the reader waits for more");
                    }
                    return in.read(buffer);
                },
                rules);
    }

    /** Returns the final status and the body. */
    private static String read(ResponseReader reader) throws IOException {
        return reader.readFinalHead().status() + " "
                + new String(reader.body(BODY_MAX).readAll(), ISO_8859_1);
    }

    private static void assertRejected(Problem expected, Executable read) {
        assertEquals(expected, assertThrows(BadResponseException.class, read).problem());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                OK + "content-LENGTH:  5 ||ready",
                OK + "Content-Length: 5|Content-Length: 5||ready",
                "HTTP/1.0 200\nContent-Length: 5\n\nready",
                CHUNKED + "2|re|0003;x=y|ady|0|Trailer: x||",
                OK + "Content-Length: 2|Transfer-Encoding: Chunked||5|ready|0||",
                "HTTP/1.1 100 Continue||HTTP/1.1 103|Content-Length: 1||" + OK + "Content-Length: 5||ready"
            })
    void delimitedResponseIsReadExactlyAndEveryTruncationIsDetected(String response) throws IOException {
        assertEquals("200 ready", read(open(response, LENIENT)));
        ResponseReader reused = open(response + "HTTP/1.1 204||" + response, STRICT);
        assertEquals(List.of("200 ready", "204 ", "200 ready"), List.of(read(reused), read(reused), read(reused)));

        String whole = new String(bytes(response), ISO_8859_1);
        assertEquals("200 ready", read(closing(whole, STRICT)));
        for (int length = 0; length < whole.length(); length++) {
            String start = whole.substring(0, length);
            assertThrows(EOFException.class, () -> read(closing(start, STRICT)), start);
        }
    }

    @Test
    void bodyWithoutLengthEndsWithTheConnection() throws IOException {
        assertEquals("200 ready", read(closing(OK + "|ready", STRICT)));
    }

    @ParameterizedTest
    @ValueSource(ints = {204, 304})
    void statusWithoutBodyIgnoresTheLength(int status) throws IOException {
        assertEquals(status + " ", read(open("HTTP/1.1 " + status + "|Content-Length: 5||", STRICT)));
    }

    @Test
    void interimResponseCanBeRead() throws IOException {
        ResponseReader reader = open("HTTP/1.1 100 Continue|A: b||" + OK + "|", STRICT);
        assertEquals(100, reader.readStatus());
        assertEquals(new ResponseHead(100, List.of("A: b")), reader.readHeaders());
        assertEquals(new ResponseHead(200, List.of()), reader.readFinalHead());
    }

    @Test
    void switchingProtocolsIsFinal() throws IOException {
        assertEquals(101, open("HTTP/1.1 101|", STRICT).readFinalStatus());
    }

    @Test
    void headersBeforeATruncationRemain() throws IOException {
        ResponseReader reader = closing(OK + "Weight: 1|Weights: 2|weight:3|Weight: 4", LENIENT);
        assertThrows(EOFException.class, reader::readFinalHead);
        assertEquals(List.of("1", "3"), reader.head().values("Weight"));
        assertEquals("3", reader.head().value("Weight"));
        assertEquals("", reader.head().value("Absent"));
    }

    @Test
    void partIsReturnedBeforeItsChunkIsComplete() throws IOException {
        ResponseReader reader = open(CHUNKED + "9|ready", STRICT);
        assertEquals(200, reader.readFinalHead().status());
        assertEquals("ready", new String(reader.body(BODY_MAX).readPart(), ISO_8859_1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"SSH-2.0", "HTTP/2", "|", "\u0015\u0003", "HTTP/1.1 2000|", "HTTP/1.1 600|", "HTTP/1.1 OK|"})
    void otherProtocolIsRejectedWithoutWaiting(String response) {
        ResponseReader reader = open(response, LENIENT);
        assertRejected(Problem.NOT_HTTP, reader::readStatus);
        assertEquals(new String(bytes(response), ISO_8859_1), new String(reader.lastRead(), ISO_8859_1));
    }

    @ParameterizedTest
    @CsvSource({
        OK + "no colon||ready, HEADERS, ready",
        OK + ": no name||ready, HEADERS, ready",
        OK + "Content-Length: five||ready, FRAMING, ready",
        OK + "Content-Length: -1||ready, FRAMING, ready",
        OK + "Content-Length: 2 bytes||ready, FRAMING, re",
        OK + "Content-Length: 99999999999999999999||ready, FRAMING, ready",
        CHUNKED + "2|reXX|3|ady|0||, FRAMING, ready",
        CHUNKED + "5x|ready|0||, FRAMING, ready",
        CHUNKED + "2|re|size|ady|0||, FRAMING, re",
        CHUNKED + "2|re|ffffffffffffffff|ady, FRAMING, re",
        CHUNKED + "5|ready|0|no colon||, HEADERS, ready"
    })
    void malformedResponseIsRejectedOnlyByStrictRules(String response, Problem problem, String body)
            throws IOException {
        assertRejected(problem, () -> read(closing(response, STRICT)));
        assertEquals("200 " + body, read(closing(response, LENIENT)));
    }

    @ParameterizedTest
    @CsvSource({
        OK + "Content-Length: 10||0123456789, " + OK + "Content-Length: 11||",
        CHUNKED + "a|0123456789|0||, " + CHUNKED + "5|01234|6|",
        OK + "|0123456789, " + OK + "|0123456789x"
    })
    void oversizedBodyIsRejectedAsSoonAsItIsKnown(String largest, String oversized) throws IOException {
        assertEquals("200 0123456789", read(closing(largest, STRICT)));
        assertRejected(Problem.TOO_LARGE, () -> read(open(oversized, STRICT)));
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP/1.1 204 abcde||, HTTP/1.1 204 abcdef||, TOO_LARGE",
        "HTTP/1.1 204|A: 4567890||, HTTP/1.1 204|A: 45678901||, TOO_LARGE",
        "HTTP/1.1 204|A:|A:|A:||, HTTP/1.1 204|A:|A:|A:|A:||, HEADERS",
        "HTTP/1.1 103|A: 45|B: 45||HTTP/1.1 204||, HTTP/1.1 103|A: 45|B: 456||HTTP/1.1 204||, TOO_LARGE"
    })
    void headIsLimited(String largest, String oversized, Problem problem) throws IOException {
        var rules = new ResponseRules(Syntax.LENIENT, 20, 12, 3, 16);
        assertEquals("204 ", read(open(largest, rules)));
        assertRejected(problem, () -> read(open(oversized, rules)));
    }
}
