package io.quorumlb.node.core.path.state;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.node.core.memo.Deadlines;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.packet.PathCheck;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;

/**
 * The times of the path checks.
 *
 * @param model the configuration that the times follow
 * @param urgent by path ID, the checks that follow up a failure or an unanswered client
 * @param routine by path ID, the other checks
 * @param inFlight the checks whose results are outstanding
 * @param sizesDue the IDs of the paths whose members the next echo round includes
 */
@RecordBuilder
public record PathSchedule(
        Model model, Deadlines urgent, Deadlines routine, List<Route> inFlight, List<Integer> sizesDue)
        implements PathScheduleBuilder.With {
    /**
     * One of a path's routes, of which there is one per source address.
     *
     * @param index its position among them
     * @param count their number
     * @param link the link that it takes
     * @param overdueAt the time from which its check's result counts as lost
     */
    public record Route(int pathId, PathCheck check, int index, int count, Attachment link, MonotonicTime overdueAt) {}

    public PathSchedule {
        inFlight = List.copyOf(inFlight);
        sizesDue = List.copyOf(sizesDue);
    }

    static PathSchedule initial() {
        return new PathSchedule(Model.empty(), Deadlines.NONE, Deadlines.NONE, List.of(), List.of());
    }
}
