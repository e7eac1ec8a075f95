package io.quorumlb.node.announce;

/**
 * What became of a call to the announcer.
 *
 * @param announced true if the daemon has exactly the requested routes; false if it has none or did not respond.
 *     Whether they reach a router is read by {@link BirdExports}
 * @param problem one sentence for people if the call could not do as asked, else empty
 */
public record AnnounceResult(boolean announced, String problem) {}
