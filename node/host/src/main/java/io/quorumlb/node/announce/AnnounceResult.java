package io.quorumlb.node.announce;

/**
 * The result of a call to the announcer.
 *
 * @param announced true if the daemon has exactly the requested routes; false if it has none or did not respond. {@link
 *     BirdExports} reads whether they reach a router
 * @param problem an error message; empty on success
 */
public record AnnounceResult(boolean announced, String problem) {}
