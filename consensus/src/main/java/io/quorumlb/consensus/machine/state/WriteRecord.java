package io.quorumlb.consensus.machine.state;

import io.quorumlb.consensus.machine.command.AuditInfo;
import io.quorumlb.consensus.model.RequestId;

/**
 * The audit record of a successful write.
 *
 * @param sequence the record number
 * @param millis the time on the replicated clock, in milliseconds since 1970
 * @param author the caller and the call
 * @param request the request ID
 * @param revision the configuration revision after the write
 * @param unchanged true if the write created no revision; always false below feature level 3
 */
public record WriteRecord(
        long sequence, long millis, AuditInfo author, RequestId request, long revision, boolean unchanged) {}
