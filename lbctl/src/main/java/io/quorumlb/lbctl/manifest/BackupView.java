package io.quorumlb.lbctl.manifest;

import com.google.protobuf.ListValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.quorumlb.backup.BackupFile;
import io.quorumlb.backup.BackupHeader;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.output.View;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.proto.v1.Pool;

/** Shows the contents of a backup. */
record BackupView(String file, BackupFile backup, ClusterSnapshot state) implements View<Struct> {
    private static final int POOLS_SHOWN = 20;

    /** Returns the summary for JSON and YAML output. */
    Struct toStruct() {
        BackupHeader header = backup.header();
        var leftOut = ListValue.newBuilder();
        header.leftOut().forEach(secret -> leftOut.addValues(text(secret)));
        return Struct.newBuilder()
                .putFields("file", text(file))
                .putFields("cluster", text(header.cluster()))
                .putFields("node", text(header.node()))
                .putFields("time", text(header.time().toString()))
                .putFields("entry", text(Long.toString(header.entry())))
                .putFields("revision", text(Long.toString(header.revision())))
                .putFields("featureLevel", number(header.featureLevel()))
                .putFields("digest", text(backup.digest()))
                .putFields(
                        "encrypted",
                        Value.newBuilder().setBoolValue(backup.encrypted()).build())
                .putFields("leftOut", Value.newBuilder().setListValue(leftOut).build())
                .putFields("pools", number(state.getPoolsCount()))
                .putFields("members", number(state.getMembersCount()))
                .putFields("listeners", number(state.getListenersCount()))
                .build();
    }

    private static Value text(String text) {
        return Value.newBuilder().setStringValue(text).build();
    }

    private static Value number(int number) {
        return Value.newBuilder().setNumberValue(number).build();
    }

    @Override
    public void show(Struct response, Page page) {
        BackupHeader header = backup.header();
        page.line(new Cell("%s is a complete backup of cluster %s".formatted(file, header.cluster()), Cell.Tone.GOOD));
        page.line("taken %s from %s, at Raft index %d, revision %d, feature level %d%s"
                .formatted(
                        header.time(),
                        header.node(),
                        header.entry(),
                        header.revision(),
                        header.featureLevel(),
                        backup.encrypted() ? "; encrypted" : ""));
        page.line("state digest " + backup.digest());
        page.line("%d segments, %d pools, %d members, %d listeners; %d slot tables, %d revisions, %d audit records"
                .formatted(
                        state.getSegmentsCount(),
                        state.getPoolsCount(),
                        state.getMembersCount(),
                        state.getListenersCount(),
                        state.getGenerationsCount(),
                        state.getRevisionsCount(),
                        state.getAuditCount()));
        header.leftOut().forEach(secret -> page.line(new Cell("omitted: " + secret, Cell.Tone.WARNING)));
        if (state.getPoolsCount() > 0) {
            page.blankLine().table(pools());
        }
        if (state.getPoolsCount() > POOLS_SHOWN) {
            page.line("and %d more pools".formatted(state.getPoolsCount() - POOLS_SHOWN));
        }
    }

    private Table pools() {
        Table table = new Table("POOL", ">MEMBERS", ">LISTENERS", ">GENERATION");
        state.getPoolsList().stream()
                .limit(POOLS_SHOWN)
                .forEach(pool -> table.row(
                        Cell.of(pool.getName()),
                        Cell.of(state.getMembersList().stream()
                                .filter(member -> member.getPoolId() == pool.getId())
                                .count()),
                        Cell.of(state.getListenersList().stream()
                                .filter(listener -> listener.getPoolId() == pool.getId())
                                .count()),
                        Cell.of(generation(pool))));
        return table;
    }

    private long generation(Pool pool) {
        return state.getGenerationsList().stream()
                .filter(generation -> generation.getPoolId() == pool.getId())
                .mapToLong(generation -> generation.getNumber())
                .max()
                .orElse(0);
    }
}
