package io.quorumlb.lbctl.session;

import com.google.protobuf.Message;
import io.quorumlb.lbctl.output.OutputFormat;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.View;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.TimeBudget;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Redraws a response in place on a terminal, for {@code --watch}. */
final class RefreshingView {
    private static final String CLEAR = "\u001b[2J";
    private static final String HOME = "\u001b[H";
    private static final String CLEAR_LINE = "\u001b[K";
    private static final String CLEAR_BELOW = "\u001b[J";

    private final Console console;
    private final GlobalOptions options;

    RefreshingView(Console console, GlobalOptions options) {
        this.console = console;
        this.options = options;
    }

    /**
     * Polls and redraws until the process ends. The last output stays on screen while no node responds.
     *
     * @throws CommandFailure if the output is not a terminal, the format is not a table, or a node rejects the request
     */
    <R extends Message> R show(PagedList<R> list, View<? super R> view) {
        if (options.output() != OutputFormat.TABLE && options.output() != OutputFormat.WIDE) {
            throw usage("--watch supports only table output: remove --output or --watch");
        }
        if (!console.isTerminal()) {
            throw usage("--watch requires a terminal: repeat the command instead, or use 'lbctl watch'");
        }
        Duration interval = options.interval().orElseThrow();
        try (var client =
                new ClusterClient(options, new TimeBudget(options.timeout()), console, List.of(), new HashSet<>())) {
            console.out().print(CLEAR);
            while (true) {
                try {
                    draw(list.all(call -> client.readWithin(options.timeout(), call)), view);
                } catch (CommandFailure failure) {
                    if (failure.code() != ExitCode.UNKNOWN) {
                        throw failure;
                    }
                    console.printMessage(failure.message());
                }
                LockSupport.parkNanos(interval.toNanos());
            }
        }
    }

    /** Overwrites the screen line by line, because clearing it would flicker. */
    private <R extends Message> void draw(R response, View<? super R> view) {
        Page page = new Page(console, options.output() == OutputFormat.WIDE ? Page.Width.WIDE : Page.Width.NORMAL);
        view.show(response, page);
        var screen = new StringBuilder(HOME);
        page.text()
                .lines()
                .forEach(line -> screen.append(line).append(CLEAR_LINE).append('\n'));
        console.out().print(screen.append(CLEAR_BELOW));
        console.out().flush();
    }

    private static CommandFailure usage(String message) {
        return new CommandFailure(ExitCode.USAGE, message);
    }
}
