package io.quorumlb.storm.history;

import java.util.List;

/**
 * The storm's name server begins to return other records.
 *
 * @param members the addresses, each with the pool's port; empty while queries fail
 */
public record DnsChanged(long at, List<String> members) implements Event {}
