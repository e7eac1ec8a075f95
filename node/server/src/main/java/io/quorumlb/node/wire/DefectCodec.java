package io.quorumlb.node.wire;

import io.quorumlb.node.core.report.state.Defect;
import io.quorumlb.proto.v1.ContainedDefect;
import java.util.TreeSet;

/** Converts contained defects to messages and back. */
final class DefectCodec {
    private DefectCodec() {}

    static ContainedDefect toWire(Defect defect) {
        return ContainedDefect.newBuilder()
                .setPoolId(defect.scope() == Defect.Scope.POOL ? defect.id() : 0)
                .setListenerId(defect.scope() == Defect.Scope.LISTENER ? defect.id() : 0)
                .setTask(defect.task())
                .setError(defect.error())
                .addAllUnservedListenerIds(defect.unserved())
                .build();
    }

    static Defect fromWire(ContainedDefect message) {
        boolean ofListener = message.getListenerId() != 0;
        int id = ofListener ? message.getListenerId() : message.getPoolId();
        return new Defect(
                ofListener ? Defect.Scope.LISTENER : id != 0 ? Defect.Scope.POOL : Defect.Scope.NODE,
                id,
                message.getTask(),
                message.getError(),
                new TreeSet<>(message.getUnservedListenerIdsList()));
    }
}
