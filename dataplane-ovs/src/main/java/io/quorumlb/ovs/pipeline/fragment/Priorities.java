package io.quorumlb.ovs.pipeline.fragment;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.FRAGMENT_DROP;

import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of the tables that only this package uses. {@code docs/internals/pipeline/} describes their flows. */
final class Priorities {
    private Priorities() {}

    /** Table 122. */
    static final class FragmentDropPriority {
        static final Priority COUNT = Priority.of(FRAGMENT_DROP, 100);

        private FragmentDropPriority() {}
    }
}
