package io.quorumlb.client;

/** No reachable node retains the changes after a watch's index. Start a new watch and list the objects again. */
public final class WatchExpiredException extends QuorumlbException {
    private static final long serialVersionUID = 1L;

    WatchExpiredException(RejectedException cause) {
        super(cause.getMessage(), cause);
    }
}
