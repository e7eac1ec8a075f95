package io.quorumlb.ovs.testbed;

import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.KernelSlotMarks;
import io.quorumlb.ovs.install.SlotMarks;
import io.quorumlb.testing.Namespace;
import java.util.List;

/** Runs {@link KernelSlotMarks} in a network namespace, which its audit thread inherits. */
public final class NamespaceMarks implements SlotMarks {
    private final Namespace namespace;
    private final KernelSlotMarks marks;

    public NamespaceMarks(Namespace namespace, String hostInterface) {
        this(namespace, hostInterface, new KernelSlotMarks.Observer(_ -> {}, _ -> {}));
    }

    public NamespaceMarks(Namespace namespace, String hostInterface, KernelSlotMarks.Observer observer) {
        this.namespace = namespace;
        this.marks = new KernelSlotMarks(List.of(hostInterface), observer);
    }

    private interface Call {
        void run() throws DatapathException;
    }

    private void inside(Call call) {
        var _ = namespace.call(() -> {
            call.run();
            return true;
        });
    }

    @Override
    public void onFlowDump(SwitchSnapshot snapshot) {
        inside(() -> marks.onFlowDump(snapshot));
    }

    @Override
    public void beforeInstall(FlowDelta delta) {
        inside(() -> marks.beforeInstall(delta));
    }

    @Override
    public void afterInstall(FlowDelta delta) {
        inside(() -> marks.afterInstall(delta));
    }

    @Override
    public Fingerprint measure(Fingerprint fingerprint, List<Tuple> corpus) {
        return namespace.call(() -> marks.measure(fingerprint, corpus));
    }

    @Override
    public void close() {
        marks.close();
    }
}
