package io.quorumlb.node.core.report.state;

import io.quorumlb.ovs.flow.ExternalChange;
import java.util.List;

/**
 * The flows repaired after external changes, since the process started.
 *
 * @param deleted flows that were missing
 * @param added unexpected flows with quorumlb's cookie
 * @param altered flows with changed instructions
 */
public record RepairCounts(long deleted, long added, long altered) {
    public static final RepairCounts NONE = new RepairCounts(0, 0, 0);

    /** Returns the sum. */
    public long total() {
        return deleted + added + altered;
    }

    public RepairCounts plus(List<ExternalChange> found) {
        long nowDeleted = deleted;
        long nowAdded = added;
        long nowAltered = altered;
        for (ExternalChange difference : found) {
            switch (difference) {
                case ExternalChange.Deleted _ -> nowDeleted++;
                case ExternalChange.Added _ -> nowAdded++;
                case ExternalChange.Altered _, ExternalChange.MeterAltered _ -> nowAltered++;
            }
        }
        return new RepairCounts(nowDeleted, nowAdded, nowAltered);
    }
}
