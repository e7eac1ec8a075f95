package io.quorumlb.ovs.install;

import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.hash.Tuple;
import java.util.List;

/** Provides the packet marks that a switch's flows read. The defaults suit the userspace datapath, which has none. */
public interface SlotMarks extends AutoCloseable {
    SlotMarks NONE = new SlotMarks() {};

    /** Called with each flow dump. All but the first may be limited to some pools. */
    default void onFlowDump(SwitchSnapshot snapshot) {}

    /**
     * Begins to mark the packets that the delta's flows expect to be marked.
     *
     * @throws DatapathException if that fails; the delta must not be installed then
     */
    default void beforeInstall(FlowDelta delta) throws DatapathException {}

    /** Stops marking the packets whose mark no flow reads any longer. */
    default void afterInstall(FlowDelta delta) {}

    /** Returns the fingerprint with the marks of these packets, or with the reason why there are none. */
    default Fingerprint measure(Fingerprint fingerprint, List<Tuple> corpus) {
        return fingerprint;
    }

    @Override
    default void close() {}
}
