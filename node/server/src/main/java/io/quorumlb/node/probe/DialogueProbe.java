package io.quorumlb.node.probe;

import io.quorumlb.consensus.monitor.ProbeStep;
import io.quorumlb.net.PlainText;
import io.quorumlb.node.core.health.state.ProbeResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Runs the steps of a dialogue on one connection. Text holds one character per byte. */
final class DialogueProbe {
    private static final int BUFFER = 4096;
    private static final int EXCERPT_MAX = 60;

    private final ProbeStream stream;
    private final byte[] buffer = new byte[BUFFER];
    private final StringBuilder sent = new StringBuilder();

    /** The input after the last match. The stream limits its size. */
    private final StringBuilder unread = new StringBuilder();

    /** True if input has followed the last request. */
    private boolean responded;

    private DialogueProbe(ProbeStream stream) {
        this.stream = stream;
    }

    static ProbeResult run(ProbeStream stream, List<ProbeStep> steps, Deadline deadline) {
        var probe = new DialogueProbe(stream);
        for (int i = 0; i < steps.size(); i++) {
            try {
                probe.perform(steps.get(i));
            } catch (IOException e) {
                boolean silent = !probe.responded || probe.unread.toString().isBlank();
                String found = silent ? Prober.reason(e) : "received '%s'".formatted(probe.excerpt());
                String detail = "step %d (%s): %s"
                        .formatted(i + 1, PlainText.of(steps.get(i).toString(), EXCERPT_MAX), found);
                // A wrong response also ends with the timeout, because the expected text could still follow.
                return silent
                        ? Prober.failed(detail, e)
                        : Prober.failed(detail).withResponse("a mismatch in step " + (i + 1));
            }
        }
        return new ProbeResult(true, "expected response").withLatency(deadline.elapsedMillis());
    }

    private void perform(ProbeStep step) throws IOException {
        byte[] bytes = step.bytes().copy();
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        switch (step.action()) {
            case SEND -> {
                sent.append(text);
                responded = false;
                stream.write(bytes);
            }
            case EXPECT -> expect(text);
        }
    }

    private void expect(String text) throws IOException {
        int match = unread.indexOf(text);
        while (match < 0) {
            int searched = Math.max(0, unread.length() - text.length() + 1);
            int length = stream.read(buffer);
            if (length < 0) {
                throw new ProbeFailure("closed without a response");
            }
            responded = true;
            unread.append(new String(buffer, 0, length, StandardCharsets.ISO_8859_1));
            match = unread.indexOf(text, searched);
        }
        unread.delete(0, match + text.length());
    }

    private String excerpt() {
        String shown = EchoedSecrets.hide(unread.toString().strip(), EXCERPT_MAX, sent.toString());
        return ProbeStep.escape(shown.getBytes(StandardCharsets.ISO_8859_1));
    }
}
