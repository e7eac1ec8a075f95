package io.quorumlb.storm.history;

import java.util.OptionalLong;

/**
 * A client is about to call the streaming {@code Watch} RPC. Its previous stream, if any, has ended.
 *
 * @param client names one watcher, which has one stream at a time
 * @param node the node that it calls
 * @param afterIndex the request's {@code after_index}; empty starts at the node's current index
 */
public record WatchOpened(long at, String client, String node, OptionalLong afterIndex) implements Event {}
