package io.quorumlb.ovs.flow;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** An external change to one of our flows, found in a flow dump. */
public sealed interface ExternalChange {
    /** Returns the key of the affected flow. */
    FlowKey key();

    /** One of our flows is missing. */
    record Deleted(Flow flow) implements ExternalChange {
        @Override
        public FlowKey key() {
            return flow.key();
        }

        @Override
        public String toString() {
            return "deleted " + flow;
        }
    }

    /** A flow carries our cookie but we did not install it. */
    record Added(Flow flow) implements ExternalChange {
        @Override
        public FlowKey key() {
            return flow.key();
        }

        @Override
        public String toString() {
            return "added " + flow;
        }
    }

    /** One of our flows has different instructions, or a different cookie that is still ours. */
    record Altered(Flow found, Flow flow) implements ExternalChange {
        @Override
        public FlowKey key() {
            return flow.key();
        }

        @Override
        public String toString() {
            return "altered " + found + " was " + flow;
        }
    }

    /** The meter of one of our flows has other settings. */
    record MeterAltered(FlowKey key, Meter meter) implements ExternalChange {
        @Override
        public String toString() {
            return "altered meter %d, which was %d per second".formatted(meter.id(), meter.rate());
        }
    }

    /**
     * Returns the external changes, assuming that the switch held exactly the desired flows before.
     *
     * @param installed our flows as read back
     * @param delta the delta that would restore the desired flows
     */
    static List<ExternalChange> of(Map<FlowKey, InstalledFlow> installed, FlowDelta delta) {
        List<ExternalChange> found = new ArrayList<>();
        for (FlowKey key : delta.delete()) {
            InstalledFlow current = installed.get(key);
            if (current != null) {
                found.add(new Added(current.flow()));
            }
        }
        for (Flow flow : delta.add()) {
            InstalledFlow current = installed.get(flow.key());
            found.add(current == null ? new Deleted(flow) : new Altered(current.flow(), flow));
        }
        for (Meter meter : delta.putMeters()) {
            // The flows of a deleted meter are gone too, and count as deleted.
            installed.values().stream()
                    .map(InstalledFlow::flow)
                    .filter(flow -> flow.uses(meter))
                    .findFirst()
                    .ifPresent(flow -> found.add(new MeterAltered(flow.key(), meter)));
        }
        return found;
    }
}
