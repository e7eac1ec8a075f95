package io.quorumlb.node.api;

import io.quorumlb.node.api.event.AuditHandler;
import io.quorumlb.node.api.event.ListChangesHandler;
import io.quorumlb.node.api.event.WatchHandler;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import java.util.List;
import java.util.function.Supplier;

/** The RPCs for the stream of committed changes and for the audit log. */
record EventRpcs(
        RpcRegistry rpcs,
        StateWatch watch,
        PeerLinks links,
        ChangeJournal journal,
        Supplier<List<AuditRecord>> rejections) {
    void register() {
        rpcs.stream(ControlServiceGrpc.getWatchMethod(), new WatchHandler(journal)::start);
        rpcs.unary(ControlServiceGrpc.getListChangesMethod(), new ListChangesHandler(journal)::respond);
        rpcs.fromApplied(
                ControlServiceGrpc.getListAuditRecordsMethod(),
                request -> AuditHandler.list(watch.current(), links, rejections.get(), request));
    }
}
