package io.quorumlb.lbctl.session;

import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Palette;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Screen;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Keeps a response on a screen up to date. Requests run on their own thread, so a slow node never delays a key. */
final class LiveScreen<R> {
    private final Supplier<R> request;
    private final Duration interval;
    private volatile Latest<R> latest;

    /** The last response, and the error of the last request if that failed. Each further failure causes a redraw. */
    private record Latest<R>(R response, long receivedAt, Optional<String> error, int failures) {}

    /**
     * Sends the first request.
     *
     * @throws CommandFailure if it fails
     */
    LiveScreen(Supplier<R> request, Duration interval) {
        this.request = request;
        this.interval = interval;
        latest = new Latest<>(request.get(), System.nanoTime(), Optional.empty(), 0);
    }

    /** Returns the last response. */
    R response() {
        return latest.response();
    }

    /** Redraws until the user quits. After an error the last response stays, and the requests continue. */
    void run(Screen screen, LiveView<R> view, Palette palette) {
        Thread poller = Thread.ofPlatform().daemon().name("poll").start(this::poll);
        try {
            Optional<Screen.Size> drawnSize = Optional.empty();
            Optional<Latest<R>> shown = Optional.empty();
            for (Optional<Character> key = Optional.empty();
                    !key.equals(Optional.of(Screen.QUIT));
                    key = screen.awaitKey()) {
                key.ifPresent(view::onKey);
                Screen.Size size = screen.size();
                Latest<R> current = latest;
                if (key.isPresent() || !drawnSize.equals(Optional.of(size)) || !shown.equals(Optional.of(current))) {
                    var page = new Page(palette, Page.Width.WIDE);
                    view.fill(current.response(), describe(current), size, page);
                    screen.draw(page.text().lines().limit(size.rows()).toList());
                    drawnSize = Optional.of(size);
                    shown = Optional.of(current);
                }
            }
        } finally {
            poller.interrupt();
        }
    }

    private static Optional<String> describe(Latest<?> latest) {
        String age = DurationText.of(Duration.ofNanos(System.nanoTime() - latest.receivedAt()));
        return latest.error().map(error -> "not updated for %s: %s".formatted(age, error));
    }

    private void poll() {
        try {
            while (true) {
                Thread.sleep(interval);
                try {
                    latest = new Latest<>(request.get(), System.nanoTime(), Optional.empty(), 0);
                } catch (CommandFailure failure) {
                    Latest<R> last = latest;
                    latest = new Latest<>(
                            last.response(),
                            last.receivedAt(),
                            Optional.of(failure.lines().getFirst()),
                            last.failures() + 1);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
