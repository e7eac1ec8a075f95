package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.model.RequestId;

/**
 * The audit record of a successful write.
 *
 * @param sequence the record number, without gaps
 * @param millis the time on the replicated clock, in milliseconds since 1970
 * @param author the caller and the call
 * @param request the request ID
 * @param revision the configuration revision after the write
 */
public record WriteRecord(long sequence, long millis, AuditInfo author, RequestId request, long revision) {}
