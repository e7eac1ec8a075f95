package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.GlobalOptions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code --watch}. A test ends the refresh loop by having the node reject a request. */
class RepeatedViewTest {
    private static final Status REFUSED = Status.NOT_FOUND.withDescription("there is nothing");

    private final FakeNode node = new FakeNode();

    @AfterEach
    void stop() {
        node.close();
    }

    private CommandResult onTerminal(String line) {
        return CommandResult.with(Map.of(GlobalOptions.ENDPOINTS_VARIABLE, node.endpoint()), Console.Colour.ON, line);
    }

    @Test
    void eachResponseRedrawsTheScreen() {
        node.answers("ListPools", ObjectSamples.pools())
                .answers("ListPools", ObjectSamples.pools())
                .fails("ListPools", REFUSED);
        CommandResult ran = onTerminal("pool list --watch --every 1ms")
                .endsWith(ExitCode.FAILURE)
                .prints("there is nothing");
        List<String> screens = List.of(ran.out().split("\u001b\\[H", -1));
        assertEquals(3, screens.size(), ran::out);
        assertEquals("\u001b[2J", screens.get(0));
        assertEquals(screens.get(1), screens.get(2));
        assertTrue(screens.get(1).endsWith("\u001b[K\n\u001b[J"), ran::out);
        assertTrue(screens.get(1).contains("web"), ran::out);
    }

    @Test
    void lastViewStaysWhileNoNodeResponds() {
        node.answers("ListPools", ObjectSamples.pools())
                .fails("ListPools", Status.UNAVAILABLE.withDescription("no leader"))
                .fails("ListPools", REFUSED);
        CommandResult ran = onTerminal("pool list --watch --every 1ms")
                .endsWith(ExitCode.FAILURE)
                .prints("no leader");
        assertEquals(2, ran.out().split("\u001b\\[H", -1).length, ran::out);
    }

    @Test
    void outputThatIsNoTerminalIsRefused() {
        CommandResult.at(node, "pool list --watch")
                .endsWith(ExitCode.USAGE)
                .prints("--watch requires a terminal")
                .writes("");
        assertEquals(List.of(), node.requests());
    }

    @Test
    void onlyTablesAreRedrawn() {
        onTerminal("pool list --watch -o json").endsWith(ExitCode.USAGE).prints("supports only table output");
    }

    @ParameterizedTest
    @ValueSource(strings = {"member drain web/be1 --watch", "events --watch", "watch --watch"})
    void writeCommandsRejectRepetition(String line) {
        onTerminal(line).endsWith(ExitCode.USAGE).prints("--watch applies only to read-only commands");
        assertEquals(List.of(), node.requests());
    }

    @Test
    void anIntervalIsADuration() {
        onTerminal("pool list --watch --every soon").endsWith(ExitCode.USAGE).prints("'soon' is not a duration");
    }
}
