package io.quorumlb.lbctl.session;

import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.View;
import io.quorumlb.lbctl.run.Screen;
import java.util.Optional;

/** A view that can also fill a screen and react to keys. */
public interface LiveView<R> extends View<R> {
    /**
     * Renders as much of the response as fits.
     *
     * @param error the reason why the response is out of date, if it is
     */
    void fill(R response, Optional<String> error, Screen.Size size, Page page);

    /** Handles a key other than {@link Screen#QUIT}. */
    void onKey(char key);
}
