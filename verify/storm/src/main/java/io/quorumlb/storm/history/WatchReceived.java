package io.quorumlb.storm.history;

import io.quorumlb.proto.v1.WatchResponse;

/**
 * A watcher received a response on the stream of its latest {@link WatchOpened}. Every response is recorded, also the
 * first one and heartbeats, by the thread that reads the stream.
 */
public record WatchReceived(long at, String client, WatchResponse response) implements Event {}
